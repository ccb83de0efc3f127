package braid.vm.demo;

import braid.vm.Accelerator;
import braid.vm.QemuVm;
import braid.vm.Testbed;
import braid.vm.TestbedException;
import braid.vm.cluster.ClusterWiring;
import braid.vm.measure.ResultFile;
import java.io.IOException;
import java.nio.file.Path;
import tools.jackson.databind.node.ObjectNode;

/// What `./dev demo` and `./dev vm` run.
///
/// Exit status: 0 all went well, 1 it did not, 2 wrong arguments.
public final class Demo {
  private Demo() {}

  /// Runs a demo.
  ///
  /// @param args as `./dev demo --help` says
  public static void main(String[] args) throws IOException {
    int status;
    try {
      status = run(new DemoOptions(args));
    } catch (IllegalArgumentException e) {
      System.err.println("demo: " + e.getMessage());
      System.err.print(DemoOptions.usage());
      status = 2;
    } catch (TestbedException e) {
      if (!Testbed.isInterrupted()) {
        System.err.println("demo: " + e.getMessage());
      }
      status = 1;
    }
    System.exit(status);
  }

  private static int run(DemoOptions options) throws IOException {
    if (options.help) {
      System.out.print(DemoOptions.usage());
      return 0;
    }
    ClusterWiring wiring = options.wiring();
    if (wiring == ClusterWiring.SOCKETS && !options.name().equals("ssi")) {
      throw new TestbedException(
          options.name().equals("vm")
              ? "this guest needs the wiring 'namespaces'. './dev vm --cluster' works with sockets"
              : "the demo %s needs the wiring 'namespaces'. './dev demo' works with sockets"
                  .formatted(options.name()));
    }
    Accelerator.preferKvm();
    Path logs = Path.of("target", options.name() + "-logs");
    if (options.name().equals("vm")) {
      return VmDemo.run(logs, options.guestOptions);
    }
    ObjectNode result = run(options, wiring, logs);
    if (options.json != null) {
      ResultFile.write(options.json, result);
      System.out.println("wrote " + options.json);
    }
    boolean equal = result.path("tcp").path("sha256_equal").booleanValue(false);
    return result.path("ok").booleanValue(equal) ? 0 : 1;
  }

  private static ObjectNode run(DemoOptions options, ClusterWiring wiring, Path logs) {
    return switch (options.name()) {
      case "cluster" ->
          new ClusterDemo(
                  System.out,
                  options.brief
                      ? ClusterDemo.Extent.SHORT
                      : ClusterDemo.Extent.full(options.seconds))
              .run(logs);
      case "migrate" ->
          new MigrationDemo(System.out)
              .run(logs, QemuVm.Version.DEBIAN_13, MigrationDemo.Extent.full(options.moves));
      case "wiring" -> new WiringDemo(System.out).run(logs, options.topologies());
      case "bridge" -> BridgeDemo.run(System.out, logs);
      case "vtd" -> new VtdDemo(System.out).run(logs);
      case "failover" ->
          new FailoverDemo(System.out, options.megabytes.orElse(FailoverDemo.TCP_MEGABYTES))
              .run(logs, options.rounds.orElse(5), options.guestOptions);
      default -> new SsiDemo(System.out, options.ssiExtent(), wiring).run(logs);
    };
  }
}
