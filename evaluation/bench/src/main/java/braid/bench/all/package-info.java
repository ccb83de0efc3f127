/// `bench all`: every benchmark in one run, and the documentation's tables from that run.
///
/// [BenchAll] is the command line, and [Suite] lists the benchmarks with their options and tables.
/// [SuiteRun] starts each as a process of its own ([BenchmarkProcess]) and keeps its JSON
/// ([ResultStore]). [RateTables], [OutageTables], [NodeTables], [Headlines] and [RatioChart] make
/// text of that JSON, and a [MarkedPage] puts the text between two comments of a page.
package braid.bench.all;
