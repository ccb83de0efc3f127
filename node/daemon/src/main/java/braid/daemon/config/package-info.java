/// The configuration of a node, parsed and checked as a whole.
///
/// **Reading order**: [NodeConfig] (the result), [NodeYaml] (from a file, with the line of each
/// key), [NodeChecks] (is it consistent), [ConfigDiff] (what a reload changes). The package `host`
/// checks whether it fits the machine.
///
/// **Errors**: [ConfigException] names the place, the problem and the remedy.
package braid.daemon.config;
