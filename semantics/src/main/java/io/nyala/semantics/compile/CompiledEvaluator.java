package io.nyala.semantics.compile;

import io.nyala.semantics.EvaluationContext;
import io.nyala.semantics.vector.FlatVectorBuilder;
import io.nyala.semantics.vector.VectorView;
import io.nyala.spi.expression.Expression;
import io.nyala.spi.type.DataType;
import io.nyala.spi.vector.DictionaryVector;
import io.nyala.spi.vector.FlatVector;
import io.nyala.spi.vector.LazyVector;
import io.nyala.spi.vector.Vector;
import io.nyala.spi.vector.VectorBatch;
import java.util.Arrays;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Evaluates expressions with generated code: either one expression, or several that have common
 * subexpressions. Rows are interpreted until the {@link ExpressionCompiler} has code for them.
 *
 * <p>The generated code for a filter or projection has two variants, each generated on first use.
 * One variant reads flat vectors, which store one value per row. The other variant reads vectors of
 * any encoding. If the only input column is dictionary-encoded, the expressions are evaluated once
 * per dictionary entry instead of once per row.
 */
final class CompiledEvaluator implements ExpressionEvaluator {
  /**
   * In {@link #filterResultsByEntry}, marks a dictionary entry for which the filter has not been
   * evaluated yet.
   */
  private static final byte NOT_EVALUATED = 0;

  /** Marks a dictionary entry for which the filter is true. */
  private static final byte FILTER_TRUE = 1;

  /** Marks a dictionary entry for which the filter is false or NULL. */
  private static final byte FILTER_NOT_TRUE = 2;

  private final ExpressionCompiler compiler;
  private final List<Expression> expressions;
  private final List<DataType> resultTypes;
  private final EvaluationContext context;
  private final List<Integer> inputColumnIndexes;
  private final boolean deterministic;

  /**
   * Whether the expressions are leakproof: they never fail and reveal nothing about their
   * arguments. Only leakproof expressions may be computed for a column's whole dictionary, because
   * the dictionary can hold values of rows that were filtered out.
   */
  private final boolean leakproof;

  /**
   * The generated code, in four variants: a filter or a projection, each either for flat vectors or
   * for any encoding. An element is null until its variant is first needed.
   */
  private final @Nullable RowProgram[] programsByVariant = new RowProgram[4];

  /** The source of each variant in {@link #programsByVariant}. */
  private final @Nullable GeneratedSource[] sourcesByVariant = new GeneratedSource[4];

  /** One interpreter per expression; null until a row must be interpreted. */
  private @Nullable List<InterpretedEvaluator> interpreters;

  /**
   * Whether compilation is still attempted. The field becomes false after the generated source has
   * failed to compile.
   */
  private boolean compilable = true;

  /** Number of rows that have arrived before their variant of the code existed. */
  private long rowsWithoutProgram;

  /** The dictionary whose results are cached; null until results are first cached. */
  private @Nullable FlatVector cachedDictionary;

  /** The result of the filter for each entry of {@link #cachedDictionary}. */
  private byte[] filterResultsByEntry = {};

  /** The number of entries of {@link #cachedDictionary} for which the filter has no result yet. */
  private int unevaluatedEntryCount;

  /** The ids of the dictionary entries for which the filter is about to be evaluated. */
  private int[] entryIdsToEvaluate = {};

  /** For each projection, its results for all entries of {@link #cachedDictionary}. */
  private FlatVector @Nullable [] projectionResultsByEntry;

  /**
   * @param expressions either one filter condition, or one or more projection expressions
   */
  CompiledEvaluator(
      ExpressionCompiler compiler, List<Expression> expressions, EvaluationContext context) {
    this.compiler = compiler;
    this.expressions = List.copyOf(expressions);
    this.resultTypes = expressions.stream().map(Expression::type).toList();
    this.context = context;
    SortedSet<Integer> readColumns = new TreeSet<>();
    expressions.forEach(
        expression -> readColumns.addAll(ExpressionAnalysis.referencedColumns(expression)));
    this.inputColumnIndexes = List.copyOf(readColumns);
    this.deterministic = expressions.stream().allMatch(ExpressionAnalysis::isDeterministic);
    this.leakproof = expressions.stream().allMatch(ExpressionAnalysis::isLeakproof);
  }

  /**
   * Returns the generated code (the program) that evaluates the next {@code rows} rows. Generates
   * the code on first use. Returns null if these rows must be interpreted.
   */
  private @Nullable RowProgram programForNextRows(boolean flat, boolean filter, int rows) {
    // There is one program for each combination of "flat" and "filter".
    int index = (flat ? 1 : 0) + (filter ? 2 : 0);
    RowProgram program = programsByVariant[index];
    if (program != null || !compilable) {
      return program;
    }
    rowsWithoutProgram += rows;
    if (deterministic && compiler.areTooFewRowsToLookForClass(rowsWithoutProgram)) {
      return null;
    }
    GeneratedSource source = sourcesByVariant[index];
    if (source == null) {
      source = SourceGenerator.generate(expressions, flat, filter);
      sourcesByVariant[index] = source;
    }
    // Non-deterministic expressions are compiled from the first row on. The interpreter and
    // compiled code have separate random generators, so a later switch would restart the sequence.
    if (deterministic && compiler.countRowsAndDecideToInterpret(source, rows)) {
      return null;
    }
    program = compiler.createProgram(source, context).orElse(null);
    programsByVariant[index] = program;
    compilable = program != null;
    return program;
  }

  private static Vector loadIfLazy(Vector vector) {
    return vector instanceof LazyVector lazy ? lazy.load() : vector;
  }

  private VectorView[] inputColumnViews(VectorBatch batch) {
    VectorView[] views = new VectorView[inputColumnIndexes.size()];
    for (int i = 0; i < views.length; i++) {
      views[i] = VectorView.of(batch.column(inputColumnIndexes.get(i)));
    }
    return views;
  }

  /**
   * Returns whether the program for flat vectors can be used. Returns false for non-deterministic
   * expressions, which always use the general program that handles every encoding. Each program has
   * its own random generator, so switching between the two programs would restart the sequence of
   * random numbers.
   */
  private boolean canUseFlatProgram(VectorView[] views, int size) {
    for (VectorView view : views) {
      if (view.ids(size) != null) {
        return false;
      }
    }
    return deterministic;
  }

  /**
   * Returns the input column if the expressions are deterministic and read only one column, which
   * is dictionary-encoded. Returns null otherwise.
   */
  private @Nullable DictionaryVector findSingleDictionaryInput(VectorBatch batch) {
    if (!deterministic || inputColumnIndexes.size() != 1) {
      return null;
    }
    return loadIfLazy(batch.column(inputColumnIndexes.get(0)))
            instanceof DictionaryVector dictionary
        ? dictionary
        : null;
  }

  private static VectorView[] inputViewsOfDictionary(FlatVector dictionary) {
    return new VectorView[] {VectorView.of(dictionary)};
  }

  @Override
  public Vector project(VectorBatch batch, int[] rows, int count) {
    return projectAll(batch, rows, count)[0];
  }

  /**
   * Returns one vector per expression. Each vector has one value for each of the first {@code
   * count} positions in {@code rows}.
   */
  Vector[] projectAll(VectorBatch batch, int[] rows, int count) {
    DictionaryVector dictionary = leakproof ? findSingleDictionaryInput(batch) : null;
    if (dictionary != null) {
      FlatVector entries = dictionary.dictionary();
      boolean hasCachedResults = entries == cachedDictionary && projectionResultsByEntry != null;
      if (hasCachedResults || entries.size() <= count / 2) {
        return projectByDictionary(dictionary, rows, count);
      }
    }
    VectorView[] views = inputColumnViews(batch);
    RowProgram program = programForNextRows(canUseFlatProgram(views, batch.size()), false, count);
    if (program == null) {
      return interpretAll(batch, rows, count);
    }
    program.prepareForBatch(views, batch.size());
    FlatVectorBuilder[] results = createBuilders(count);
    program.project(rows, count, results);
    return buildAll(results);
  }

  private Vector[] interpretAll(VectorBatch batch, int[] rows, int count) {
    List<InterpretedEvaluator> evaluators = getOrCreateInterpreters();
    Vector[] results = new Vector[evaluators.size()];
    for (int i = 0; i < results.length; i++) {
      results[i] = evaluators.get(i).project(batch, rows, count);
    }
    return results;
  }

  private FlatVectorBuilder[] createBuilders(int size) {
    return FlatVectorBuilder.createWithSharedSizeLimit(resultTypes, size);
  }

  private static FlatVector[] buildAll(FlatVectorBuilder[] builders) {
    FlatVector[] results = new FlatVector[builders.length];
    for (int i = 0; i < results.length; i++) {
      results[i] = builders[i].build();
    }
    return results;
  }

  private List<InterpretedEvaluator> getOrCreateInterpreters() {
    List<InterpretedEvaluator> current = interpreters;
    if (current == null) {
      current =
          expressions.stream()
              .map(expression -> new InterpretedEvaluator(expression, context))
              .toList();
      interpreters = current;
    }
    return current;
  }

  private Vector[] projectByDictionary(DictionaryVector dictionary, int[] rows, int count) {
    FlatVector entries = dictionary.dictionary();
    FlatVector[] results = projectionResultsByEntry;
    if (entries != cachedDictionary || results == null) {
      int[] all = new int[entries.size()];
      for (int i = 0; i < all.length; i++) {
        all[i] = i;
      }
      resetCacheForDictionary(entries);
      results = projectDictionaryEntries(entries, all);
      projectionResultsByEntry = results;
    }
    int[] source = dictionary.ids();
    int[] ids = new int[count];
    for (int i = 0; i < count; i++) {
      ids[i] = source[rows[i]];
    }
    Vector[] columns = new Vector[results.length];
    for (int i = 0; i < columns.length; i++) {
      columns[i] = new DictionaryVector(count, results[i], ids);
    }
    return columns;
  }

  private FlatVector[] projectDictionaryEntries(FlatVector entries, int[] rows) {
    RowProgram program = programForNextRows(true, false, rows.length);
    FlatVectorBuilder[] results = createBuilders(rows.length);
    if (program == null) {
      Vector[] columns = interpretAll(batchOfDictionaryEntries(entries), rows, rows.length);
      for (int column = 0; column < columns.length; column++) {
        VectorView view = VectorView.of(columns[column]);
        for (int i = 0; i < rows.length; i++) {
          results[column].copy(i, view, i);
        }
      }
    } else {
      program.prepareForBatch(inputViewsOfDictionary(entries), entries.size());
      program.project(rows, rows.length, results);
    }
    return buildAll(results);
  }

  /**
   * Returns a batch whose rows are the entries of a dictionary. The expressions read only one
   * column, so the batch needs the entries only at that column's index. The columns before that
   * index are never read; they hold the same vector as a placeholder.
   */
  private VectorBatch batchOfDictionaryEntries(FlatVector entries) {
    Vector[] inputs = new Vector[inputColumnIndexes.get(0) + 1];
    Arrays.fill(inputs, entries);
    return new VectorBatch(entries.size(), inputs);
  }

  private void resetCacheForDictionary(FlatVector entries) {
    cachedDictionary = entries;
    projectionResultsByEntry = null;
    unevaluatedEntryCount = entries.size();
    if (filterResultsByEntry.length < entries.size()) {
      filterResultsByEntry = new byte[entries.size()];
    } else {
      Arrays.fill(filterResultsByEntry, NOT_EVALUATED);
    }
  }

  @Override
  public int filter(VectorBatch batch, int[] rows, int count, int[] selectedRows) {
    DictionaryVector dictionary = findSingleDictionaryInput(batch);
    if (dictionary != null
        && (dictionary.dictionary() == cachedDictionary
            || dictionary.dictionary().size() <= count)) {
      return filterByDictionary(dictionary, rows, count, selectedRows);
    }
    VectorView[] views = inputColumnViews(batch);
    RowProgram program = programForNextRows(canUseFlatProgram(views, batch.size()), true, count);
    if (program == null) {
      return getOrCreateInterpreters().get(0).filter(batch, rows, count, selectedRows);
    }
    program.prepareForBatch(views, batch.size());
    return program.filter(rows, count, selectedRows);
  }

  private int filterByDictionary(
      DictionaryVector dictionary, int[] rows, int count, int[] selectedRows) {
    FlatVector entries = dictionary.dictionary();
    if (entries != cachedDictionary) {
      resetCacheForDictionary(entries);
    }
    int[] ids = dictionary.ids();
    byte[] entryResults = filterResultsByEntry;
    if (unevaluatedEntryCount > 0) {
      filterNewEntries(entries, ids, rows, count);
    }
    int found = 0;
    for (int i = 0; i < count; i++) {
      int row = rows[i];
      selectedRows[found] = row;
      // Only FILTER_TRUE is odd. Adding the lowest bit avoids a branch that is hard to predict.
      found += entryResults[ids[row]] & FILTER_TRUE;
    }
    return found;
  }

  /** Evaluates the filter for the dictionary entries that the rows use for the first time. */
  private void filterNewEntries(FlatVector entries, int[] ids, int[] rows, int count) {
    if (entryIdsToEvaluate.length < entries.size()) {
      entryIdsToEvaluate = new int[entries.size()];
    }
    byte[] entryResults = filterResultsByEntry;
    int pendingCount = 0;
    for (int i = 0; i < count; i++) {
      int id = ids[rows[i]];
      if (entryResults[id] == NOT_EVALUATED) {
        entryResults[id] = FILTER_NOT_TRUE;
        entryIdsToEvaluate[pendingCount++] = id;
      }
    }
    if (pendingCount > 0) {
      // If the evaluation fails, the operator may try fewer rows. The marks must not outlast that.
      cachedDictionary = null;
      filterPendingEntries(entries, pendingCount);
      cachedDictionary = entries;
      unevaluatedEntryCount -= pendingCount;
    }
  }

  private void filterPendingEntries(FlatVector entries, int pendingCount) {
    RowProgram program = programForNextRows(true, true, pendingCount);
    int found;
    if (program == null) {
      found =
          getOrCreateInterpreters()
              .get(0)
              .filter(
                  batchOfDictionaryEntries(entries),
                  entryIdsToEvaluate,
                  pendingCount,
                  entryIdsToEvaluate);
    } else {
      program.prepareForBatch(inputViewsOfDictionary(entries), entries.size());
      found = program.filter(entryIdsToEvaluate, pendingCount, entryIdsToEvaluate);
    }
    for (int i = 0; i < found; i++) {
      filterResultsByEntry[entryIdsToEvaluate[i]] = FILTER_TRUE;
    }
  }
}
