package io.nyala.semantics.kernel;

import java.util.Random;
import org.jspecify.annotations.Nullable;

/**
 * Generates the random numbers for one occurrence of rand() in an expression. The first call of
 * {@link #next} seeds the generator; later calls ignore their seed argument.
 */
public final class RandomSource {
  private @Nullable Random random;

  /** Like {@link #next}, but draws the seed from another generator. */
  double nextWithSeedFrom(Random seeds) {
    return next(random == null ? seeds.nextLong() : 0);
  }

  double next(long seed) {
    Random current = random;
    if (current == null) {
      current = new Random(seed);
      random = current;
    }
    return current.nextDouble();
  }
}
