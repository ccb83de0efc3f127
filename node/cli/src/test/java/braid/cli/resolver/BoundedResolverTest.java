package braid.cli.resolver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.net.spi.InetAddressResolver;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// With a name server that answers only when the test lets it, each time with the next address.
class BoundedResolverTest implements InetAddressResolver {
  private final Semaphore answers = new Semaphore(0);
  private final AtomicInteger questions = new AtomicInteger();

  @Override
  public Stream<InetAddress> lookupByName(String host, LookupPolicy policy) {
    int number = questions.incrementAndGet();
    answers.acquireUninterruptibly();
    return Stream.of(InetAddress.ofLiteral("192.0.2." + number));
  }

  @Override
  public String lookupByAddress(byte[] address) {
    throw new UnsupportedOperationException();
  }

  @AfterEach
  void answerTheRest() {
    answers.release(10);
  }

  private static String ask(BoundedResolver resolver) throws UnknownHostException {
    return resolver
        .lookupByName("beta", LookupPolicy.of(LookupPolicy.IPV4))
        .findFirst()
        .orElseThrow()
        .getHostAddress();
  }

  @Test
  void aNameServerThatAnswersIsFollowed() throws UnknownHostException {
    BoundedResolver resolver = new BoundedResolver(this, Duration.ofMinutes(1));
    answers.release(2);

    assertThat(ask(resolver)).isEqualTo("192.0.2.1");
    assertThat(ask(resolver)).isEqualTo("192.0.2.2");
  }

  @Test
  void aSilentOneIsAskedOnceAndItsLateAnswerIsKept() throws UnknownHostException {
    BoundedResolver resolver = new BoundedResolver(this, Duration.ofMillis(1));
    for (int i = 0; i < 3; i++) {
      assertThatThrownBy(() -> ask(resolver)).isInstanceOf(UnknownHostException.class);
    }
    await().until(answers::hasQueuedThreads);
    assertThat(questions).hasValue(1);

    answers.release();
    await().ignoreExceptions().until(() -> ask(resolver).equals("192.0.2.1"));
    assertThat(ask(resolver)).isEqualTo("192.0.2.1");
  }
}
