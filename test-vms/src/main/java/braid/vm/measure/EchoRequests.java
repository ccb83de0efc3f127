package braid.vm.measure;

import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Echo requests of which each must be answered, however late. Immutable; any thread.
///
/// The summary of iputils' `ping` cannot tell. Without a deadline it waits for the last answer only
/// for an interval or twice the longest round trip so far, and calls a later one lost. With one it
/// sends further requests until enough were answered, which hides a loss. So it gets a deadline,
/// and the sequence numbers of the answers are read.
///
/// @param count   of requests
/// @param millis  between two
/// @param address that answers
public record EchoRequests(int count, int millis, String address) {
  private static final int DEADLINE_SECONDS = 50;
  private static final Pattern ANSWER = Pattern.compile("bytes from \\S+ icmp_seq=(\\d+)");

  /// The command line, for a shell.
  public String command() {
    return "ping -n -c %d -i %s -w %d %s".formatted(count, millis / 1e3, DEADLINE_SECONDS, address);
  }

  /// The sequence numbers, from 1, that have no answer in the output of [#command].
  public List<Integer> unanswered(String said) {
    Set<Integer> answered =
        ANSWER
            .matcher(said)
            .results()
            .map(answer -> Integer.valueOf(answer.group(1)))
            .collect(Collectors.toSet());
    return IntStream.rangeClosed(1, count).boxed().filter(n -> !answered.contains(n)).toList();
  }
}
