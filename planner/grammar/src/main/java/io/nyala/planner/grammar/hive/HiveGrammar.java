package io.nyala.planner.grammar.hive;

import io.nyala.planner.grammar.hive.antlr.BaseRecognizer;
import io.nyala.planner.grammar.hive.antlr.CommonToken;
import io.nyala.planner.grammar.hive.antlr.ParserRuleReturnScope;
import io.nyala.planner.grammar.hive.antlr.RecognitionException;
import io.nyala.planner.grammar.hive.antlr.Token;
import io.nyala.planner.grammar.hive.antlr.TokenRewriteStream;
import io.nyala.planner.grammar.hive.antlr.TokenSource;
import io.nyala.planner.grammar.hive.antlr.TokenStream;
import io.nyala.planner.grammar.hive.antlr.tree.CommonErrorNode;
import io.nyala.planner.grammar.hive.antlr.tree.CommonTreeAdaptor;
import io.nyala.planner.grammar.hive.antlr.tree.RewriteCardinalityException;
import java.util.List;
import java.util.concurrent.CancellationException;

/**
 * Parses one statement or one expression with Hive's grammar. The error messages are those of
 * Hive's ParseDriver. If there are several kinds of errors, only the first kind in this list is
 * reported, as in Hive:
 *
 * <ol>
 *   <li>an error that stopped the parser
 *   <li>errors of the lexer
 *   <li>errors from which the parser recovered
 * </ol>
 *
 * <p>If {@link SyntaxHints} finds a common slip, its sentence follows the message.
 *
 * <p>The generated parser is recursive. Callers must run it on a thread whose stack is large enough
 * for {@link GrammarLimits#maxNesting()} nesting levels. Each level needs about 12 KB of stack.
 * This class is thread-safe, because each call creates its own parser.
 */
public final class HiveGrammar {
  private final GrammarLimits limits;

  public HiveGrammar(GrammarLimits limits) {
    this.limits = limits;
  }

  /**
   * The syntax tree and the tokens of a parsed text. The token indexes of a node, such as {@link
   * ASTNode#getTokenStartIndex()}, are positions in {@code tokens}.
   */
  public record Parsed(ASTNode tree, TokenRewriteStream tokens) {}

  /** Parses one statement without a trailing semicolon. */
  public Parsed statement(String text) throws GrammarException {
    return statement(text, ParseSettings.DEFAULT);
  }

  /**
   * Parses one statement like {@link #statement(String)}, but with the given session settings
   * instead of the defaults.
   */
  public Parsed statement(String text, ParseSettings settings) throws GrammarException {
    return parse(text, settings, parser -> parser.statement());
  }

  /** Parses a single expression, for example the text of a row filter. */
  public Parsed expression(String text) throws GrammarException {
    return parse(text, ParseSettings.DEFAULT, parser -> parser.gIdentifiersParser.expression());
  }

  /** The grammar rule at which parsing starts. */
  private interface GrammarStartRule {
    ParserRuleReturnScope apply(HiveParser parser) throws RecognitionException;
  }

  private Parsed parse(String text, ParseSettings settings, GrammarStartRule rule)
      throws GrammarException {
    limits.checkLength(text);
    ANTLRNoCaseStringStream characters = new ANTLRNoCaseStringStream(text);
    GenericHiveLexer lexer =
        settings.doubleQuotedNames() ? new StandardLexer(characters) : new HiveLexer(characters);
    BoundedTokenSource source = new BoundedTokenSource(lexer, limits.maxTokens());
    TokenRewriteStream tokens = new TokenRewriteStream(source);
    tokens.fill();
    StoredHints.reveal(tokens);
    if (source.isLimitExceeded()) {
      throw limits.tooManyTokensError();
    }
    limits.checkNesting(tokens);
    try {
      return parse(tokens, lexer, settings, rule);
    } catch (GrammarException e) {
      throw SyntaxHints.find(text, tokens)
          .map(hint -> new GrammarException(e.reason(), e.getMessage() + ". " + hint))
          .orElse(e);
    }
  }

  private static Parsed parse(
      TokenRewriteStream tokens,
      GenericHiveLexer lexer,
      ParseSettings settings,
      GrammarStartRule rule)
      throws GrammarException {
    HiveParser parser = new HiveParser(tokens);
    parser.setTreeAdaptor(new NodeAdaptor());
    parser.setHiveConf(new Configuration(settings.nullsLast()));
    ParserRuleReturnScope result;
    try {
      result = rule.apply(parser);
    } catch (RecognitionException e) {
      throw new GrammarException(
          GrammarException.Reason.SYNTAX, syntaxErrorMessage(parser.errors, parser, e));
    } catch (RewriteCardinalityException e) {
      // The grammar accepts a few incomplete statements, but its rewrite rules then fail to build
      // the tree.
      Token next = tokens.LT(1);
      throw new GrammarException(
          GrammarException.Reason.SYNTAX,
          "line "
              + next.getLine()
              + ":"
              + next.getCharPositionInLine()
              + " the statement lacks a required part: "
              + e.getMessage());
    }
    if (!lexer.getErrors().isEmpty()) {
      throw new GrammarException(GrammarException.Reason.SYNTAX, joinMessages(lexer.getErrors()));
    }
    if (!parser.errors.isEmpty()) {
      throw new GrammarException(GrammarException.Reason.SYNTAX, joinMessages(parser.errors));
    }
    expectEnd(tokens);
    ASTNode tree = (ASTNode) result.getTree();
    tree.setUnknownTokenBoundaries();
    return new Parsed(tree, tokens);
  }

  /**
   * Throws an error if there are tokens after an expression. The parser stops at the end of the
   * expression and would otherwise ignore them silently.
   */
  private static void expectEnd(TokenRewriteStream tokens) throws GrammarException {
    Token next = tokens.LT(1);
    if (next.getType() != Token.EOF) {
      throw new GrammarException(
          GrammarException.Reason.SYNTAX,
          "line "
              + next.getLine()
              + ":"
              + next.getCharPositionInLine()
              + " extraneous input '"
              + next.getText()
              + "' expecting EOF near '<EOF>'");
    }
  }

  private static String syntaxErrorMessage(
      List<ParseError> errors, BaseRecognizer parser, RecognitionException cause) {
    if (!errors.isEmpty()) {
      return joinMessages(errors);
    }
    return parser.getErrorHeader(cause)
        + " "
        + parser.getErrorMessage(cause, parser.getTokenNames());
  }

  private static String joinMessages(List<ParseError> errors) {
    StringBuilder text = new StringBuilder();
    for (ParseError error : errors) {
      if (!text.isEmpty()) {
        text.append('\n');
      }
      text.append(error.getMessage());
    }
    return text.toString();
  }

  /**
   * Throws CancellationException if the thread was interrupted, which means that the statement was
   * cancelled.
   */
  private static void throwIfCancelled() {
    if (Thread.currentThread().isInterrupted()) {
      throw new CancellationException("The statement was cancelled during parsing");
    }
  }

  /** A lexer that reads text in double quotes as an identifier, as the SQL standard does. */
  private static final class StandardLexer extends HiveLexerStandard {
    StandardLexer(ANTLRNoCaseStringStream characters) {
      super(characters);
    }

    @Override
    protected Quotation allowQuotedId() {
      return Quotation.STANDARD;
    }
  }

  /** A token source that reports the end of the input after a maximum number of tokens. */
  private static final class BoundedTokenSource implements TokenSource {
    private final GenericHiveLexer lexer;
    private int remainingTokens;

    BoundedTokenSource(GenericHiveLexer lexer, int maxTokens) {
      this.lexer = lexer;
      this.remainingTokens = maxTokens;
    }

    boolean isLimitExceeded() {
      return remainingTokens < 0;
    }

    @Override
    public Token nextToken() {
      throwIfCancelled();
      if (--remainingTokens < 0) {
        return new CommonToken(Token.EOF, "<EOF>");
      }
      return lexer.nextToken();
    }

    @Override
    public String getSourceName() {
      return lexer.getSourceName();
    }
  }

  /** Creates {@link ASTNode}s for the parser's tree. */
  private static final class NodeAdaptor extends CommonTreeAdaptor {
    @Override
    public Object create(Token payload) {
      throwIfCancelled();
      return new ASTNode(payload);
    }

    @Override
    public Token createToken(int tokenType, String text) {
      return new CommonToken(tokenType, text);
    }

    @Override
    public Token createToken(Token fromToken) {
      return new CommonToken(fromToken);
    }

    @Override
    public Object dupNode(Object node) {
      return create(((ASTNode) node).getToken());
    }

    @Override
    public Object errorNode(
        TokenStream input, Token start, Token stop, RecognitionException cause) {
      return new CommonErrorNode(input, start, stop, cause);
    }
  }
}
