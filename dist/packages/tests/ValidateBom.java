import java.io.File;
import java.io.IOException;
import java.util.List;
import org.cyclonedx.Version;
import org.cyclonedx.exception.ParseException;
import org.cyclonedx.parsers.JsonParser;

/** Validates files against the schema of CycloneDX 1.6. Exits with status 1 if one is invalid. */
public final class ValidateBom {
  private ValidateBom() {}

  public static void main(String[] files) throws IOException {
    for (String file : files) {
      List<ParseException> faults = new JsonParser().validate(new File(file), Version.VERSION_16);
      faults.forEach(fault -> System.err.println(file + ": " + fault.getMessage()));
      if (!faults.isEmpty()) {
        System.exit(1);
      }
    }
  }
}
