package io.nyala.transfer.read;

import io.nyala.cli.client.ConsolePrompter;
import io.nyala.transfer.value.Cell;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Predicate;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamReader;
import org.apache.poi.openxml4j.exceptions.InvalidFormatException;
import org.apache.poi.ss.util.CellRangeAddress;
import org.apache.poi.ss.util.CellReference;
import org.apache.poi.xssf.eventusermodel.XSSFReader;
import org.jspecify.annotations.Nullable;

/**
 * A sheet of an xlsx workbook. A formula cell yields the result that was saved with the workbook.
 */
final class XlsxGrid implements CellGrid {
  private static final int MAX_COLUMNS = 16_384;

  private final XlsxWorkbook workbook;
  private final XSSFReader reader;
  private final String sheetRelationshipId;
  private final ConsolePrompter console;
  private long currentRowNumber;
  private long lastNonEmptyRowNumber;

  /** The merged cells that a pass has found. The file lists them after the rows. */
  private List<MergedRange> mergedRanges = new ArrayList<>();

  private boolean wasStopped;
  private boolean knowsMergedRanges;

  XlsxGrid(
      XlsxWorkbook workbook,
      XSSFReader reader,
      String sheetRelationshipId,
      ConsolePrompter console) {
    this.workbook = workbook;
    this.reader = reader;
    this.sheetRelationshipId = sheetRelationshipId;
    this.console = console;
  }

  @Override
  public boolean hasFixedFieldCount() {
    return false;
  }

  @Override
  public long read(Predicate<RawRow> visitor) throws IOException {
    // The visitor may call read() again, so each call keeps its position in a new object.
    XlsxGrid pass = new XlsxGrid(workbook, reader, sheetRelationshipId, console);
    try {
      XlsxWorkbook.visitElements(
          reader.getSheet(sheetRelationshipId), xml -> pass.visitElement(xml, visitor));
      if (!pass.wasStopped) {
        mergedRanges = pass.mergedRanges;
        knowsMergedRanges = true;
      }
      return pass.wasStopped ? -1 : pass.currentRowNumber;
    } catch (InvalidFormatException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  @Override
  public List<MergedRange> mergedRanges() throws IOException {
    if (!knowsMergedRanges) {
      read(row -> true);
    }
    return mergedRanges;
  }

  private boolean visitElement(XMLStreamReader xml, Predicate<RawRow> visitor)
      throws XMLStreamException {
    if (xml.getLocalName().equals("mergeCell")) {
      mergedRanges.add(
          SheetCells.mergedRange(CellRangeAddress.valueOf(XlsxWorkbook.attribute(xml, "ref"))));
    }
    if (!xml.getLocalName().equals("row")) {
      return true;
    }
    String number = XlsxWorkbook.attribute(xml, "r");
    currentRowNumber = number.isEmpty() ? currentRowNumber + 1 : Long.parseLong(number);
    console.progress().show("Reading", currentRowNumber, 0);
    RawRow row =
        new RawRow(currentRowNumber, readCells(xml), currentRowNumber > lastNonEmptyRowNumber + 1);
    if (row.firstFilledColumn() < 0) {
      return true;
    }
    lastNonEmptyRowNumber = currentRowNumber;
    wasStopped = !visitor.test(row);
    return !wasStopped;
  }

  private List<@Nullable Cell> readCells(XMLStreamReader xml) throws XMLStreamException {
    List<@Nullable Cell> cells = new ArrayList<>();
    while (XlsxWorkbook.nextChild(xml, "row")) {
      if (xml.getLocalName().equals("c")) {
        String reference = XlsxWorkbook.attribute(xml, "r");
        int letters = 0;
        while (letters < reference.length() && !Character.isDigit(reference.charAt(letters))) {
          letters++;
        }
        int column =
            letters == 0
                ? cells.size()
                : CellReference.convertColStringToIndex(reference.substring(0, letters));
        if (column < cells.size() || column >= MAX_COLUMNS) {
          throw new XMLStreamException("the cell " + reference + " is out of place");
        }
        cells.addAll(Collections.nCopies(column - cells.size(), null));
        cells.add(readCell(xml, column));
      }
    }
    return cells;
  }

  private @Nullable Cell readCell(XMLStreamReader xml, int column) throws XMLStreamException {
    String type = XlsxWorkbook.attribute(xml, "t");
    int style = Integer.parseInt("0" + XlsxWorkbook.attribute(xml, "s"));
    String value = null;
    boolean isFormula = false;
    while (XlsxWorkbook.nextChild(xml, "c")) {
      switch (xml.getLocalName()) {
        case "v" -> value = xml.getElementText();
        case "is" -> value = XlsxWorkbook.readText(xml);
        case "f" -> isFormula = true;
        default -> {}
      }
    }
    if (value == null || (value.isEmpty() && !type.equals("inlineStr"))) {
      if (isFormula && (value == null || !type.equals("str"))) {
        throw console.error(
            "The formula in cell "
                + CellReference.convertNumToColString(column)
                + currentRowNumber
                + " was saved without its value. Open the workbook in a spreadsheet program and "
                + "save it again");
      }
      return null;
    }
    return switch (type) {
      case "s" -> Cell.ofText(workbook.sharedString(Integer.parseInt(value)));
      case "inlineStr" -> Cell.ofText(value);
      case "str" -> Cell.ofText(XlsxWorkbook.unescape(value));
      case "b" -> Cell.withoutTypeHint(Boolean.toString(value.equals("1") || value.equals("true")));
      case "e" -> SheetCells.errorCell(value);
      case "d" -> Cell.withoutTypeHint(value);
      default -> workbook.numberCell(Double.parseDouble(value), style);
    };
  }

  @Override
  public boolean countsFrom1904() {
    return workbook.countsFrom1904();
  }
}
