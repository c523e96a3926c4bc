package io.nyala.transfer.read;

import io.nyala.transfer.value.Cell;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.poi.EncryptedDocumentException;
import org.apache.poi.hssf.OldExcelFormatException;
import org.apache.poi.hssf.usermodel.HSSFCell;
import org.apache.poi.hssf.usermodel.HSSFRow;
import org.apache.poi.hssf.usermodel.HSSFSheet;
import org.apache.poi.hssf.usermodel.HSSFWorkbook;
import org.apache.poi.poifs.filesystem.POIFSFileSystem;
import org.apache.poi.ss.usermodel.CellType;
import org.apache.poi.ss.usermodel.FormulaError;
import org.jspecify.annotations.Nullable;

/**
 * A sheet of a workbook in the binary format of Excel 97 to 2003. The whole workbook is loaded into
 * memory.
 */
public final class XlsGrid implements CellGrid {
  private final HSSFSheet sheet;
  private final boolean countsFrom1904;
  private final Map<Short, SheetCells.NumberStyle> styles = new HashMap<>();

  private XlsGrid(HSSFSheet sheet) {
    this.sheet = sheet;
    this.countsFrom1904 = sheet.getWorkbook().getInternalWorkbook().isUsing1904DateWindowing();
  }

  /** Returns the sheets to import, by name. */
  public static Map<String, CellGrid> open(InputFile file, ReadOptions options) throws IOException {
    Map<String, CellGrid> sheets = new LinkedHashMap<>();
    Set<String> hidden = new HashSet<>();
    try (InputStream in = file.open();
        POIFSFileSystem container = new POIFSFileSystem(in);
        HSSFWorkbook workbook = openWorkbook(container, file)) {
      for (int i = 0; i < workbook.getNumberOfSheets(); i++) {
        sheets.put(workbook.getSheetName(i), new XlsGrid(workbook.getSheetAt(i)));
        if (workbook.isSheetHidden(i) || workbook.isSheetVeryHidden(i)) {
          hidden.add(workbook.getSheetName(i));
        }
      }
    } catch (OldExcelFormatException e) {
      throw file.fileConsole()
          .error("The workbook has the format of Excel 95 or older. Save it as xlsx or CSV");
    } catch (EncryptedDocumentException e) {
      throw file.fileConsole()
          .error("The workbook is protected by a password. Save it without a password");
    }
    return SheetChooser.choose(sheets, hidden, options, file.fileConsole());
  }

  /** Other documents of Microsoft Office, and encrypted xlsx files, have the container of xls. */
  private static HSSFWorkbook openWorkbook(POIFSFileSystem container, InputFile file)
      throws IOException {
    if (container.getRoot().hasEntryCaseInsensitive("EncryptedPackage")) {
      throw new EncryptedDocumentException("The workbook is encrypted");
    }
    if (Stream.of("Workbook", "Book").noneMatch(container.getRoot()::hasEntryCaseInsensitive)) {
      throw file.fileConsole()
          .error(
              "The file is an Office document, but not a workbook. Save its table as xlsx or CSV");
    }
    return new HSSFWorkbook(container);
  }

  @Override
  public boolean hasFixedFieldCount() {
    return false;
  }

  @Override
  public List<MergedRange> mergedRanges() {
    return sheet.getMergedRegions().stream().map(SheetCells::mergedRange).toList();
  }

  @Override
  public long read(Predicate<RawRow> visitor) {
    long lastFilledLine = 0;
    for (int index = 0; index <= sheet.getLastRowNum(); index++) {
      HSSFRow stored = sheet.getRow(index);
      List<@Nullable Cell> cells = new ArrayList<>();
      for (int column = 0; stored != null && column < stored.getLastCellNum(); column++) {
        cells.add(stored.getCell(column) == null ? null : toCell(stored.getCell(column)));
      }
      RawRow row = new RawRow(index + 1L, cells, index > lastFilledLine);
      if (row.firstFilledColumn() >= 0) {
        lastFilledLine = row.line();
        if (!visitor.test(row)) {
          return -1;
        }
      }
    }
    return sheet.getLastRowNum() + 1L;
  }

  private @Nullable Cell toCell(HSSFCell cell) {
    boolean isFormula = cell.getCellType() == CellType.FORMULA;
    return switch (isFormula ? cell.getCachedFormulaResultType() : cell.getCellType()) {
      case NUMERIC ->
          SheetCells.numberCell(cell.getNumericCellValue(), style(cell), countsFrom1904);
      case STRING ->
          isFormula && cell.getStringCellValue().isEmpty()
              ? null
              : Cell.ofText(cell.getStringCellValue());
      case BOOLEAN -> Cell.withoutTypeHint(Boolean.toString(cell.getBooleanCellValue()));
      case ERROR -> SheetCells.errorCell(FormulaError.forInt(cell.getErrorCellValue()).getString());
      default -> null;
    };
  }

  private SheetCells.NumberStyle style(HSSFCell cell) {
    return styles.computeIfAbsent(
        cell.getCellStyle().getDataFormat(),
        id -> SheetCells.NumberStyle.of(id, cell.getCellStyle().getDataFormatString()));
  }

  @Override
  public boolean countsFrom1904() {
    return countsFrom1904;
  }
}
