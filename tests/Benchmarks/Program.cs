using TimeMachine.Benchmarks;
using TimeMachine.Benchmarks.Calls;
using TimeMachine.Benchmarks.Deadlines;
using TimeMachine.Benchmarks.Load;
using TimeMachine.Benchmarks.Load.Workloads;
using TimeMachine.Benchmarks.Local;
using TimeMachine.Benchmarks.Schedulers;
using TimeMachine.Benchmarks.Storage;
using TimeMachine.Benchmarks.Timers;

const string Usage = "usage: dotnet run -c Release --project tests/Benchmarks -- engine [seconds a row, default 3]\n"
    + "       dotnet run -c Release --project tests/Benchmarks -- routes\n"
    + "       dotnet run -c Release --project tests/Benchmarks -- failing-lanes [the options of load]\n"
    + FaultsBenchmark.Usage + LoadOptions.Usage + TimerOptions.Usage + BenchmarkOptions.Usage;
switch (args)
{
    case ["engine"]:
        return EngineBenchmark.Run(TimeSpan.FromSeconds(3));
    case ["engine", var text] when int.TryParse(text, out var seconds) && seconds is >= 1 and <= 600:
        return EngineBenchmark.Run(TimeSpan.FromSeconds(seconds));
    case ["load", .. var rest] when LoadOptions.Parse(rest) is { } load:
        return await LoadBenchmark.RunAsync(load, Console.Out);
    case ["failing-lanes", .. var rest]
        when LoadOptions.Parse([.. FailingLanesWorkload.Arguments, .. rest]) is { } load:
        return await LoadBenchmark.RunAsync(load, Console.Out);
    case ["timeouts", .. var rest] when TimerOptions.Parse(rest, TimeoutsBenchmark.Defaults) is { } timers:
        return await new TimeoutsBenchmark(timers, Console.Out).RunAsync() ? 0 : 1;
    case ["queues", .. var rest] when TimerOptions.Parse(rest, QueuesBenchmark.Defaults) is { OlderSilo: null } timers:
        return await new QueuesBenchmark(timers, Console.Out).RunAsync() ? 0 : 1;
    case ["slow-disk", .. var rest] when TimerOptions.Parse(rest, SlowDiskBenchmark.Defaults) is { Rounds: 1 } timers:
        return await new SlowDiskBenchmark(timers, Console.Out).RunAsync() ? 0 : 1;
    case ["one-slow-disk", .. var rest]
        when TimerOptions.Parse(rest, OneSlowDiskBenchmark.Defaults) is { Rounds: 1 } timers:
        return await new OneSlowDiskBenchmark(timers, Console.Out).RunAsync() ? 0 : 1;
    case ["growth", .. var rest] when TimerOptions.Parse(rest, GrowthBenchmark.Defaults) is { } timers:
        return await new GrowthBenchmark(timers, Console.Out).RunAsync() ? 0 : 1;
    case ["tenants", .. var rest]
        when TimerOptions.Parse(rest, TenantsBenchmark.Defaults) is { Rounds: 1, OlderSilo: null } timers:
        return await new TenantsBenchmark(timers, Console.Out).RunAsync() ? 0 : 1;
    case ["scrub", .. var rest] when TimerOptions.Parse(rest, ScrubBenchmark.Defaults) is { Rounds: 1 } timers:
        return await new ScrubBenchmark(timers, Console.Out).RunAsync() ? 0 : 1;
    case ["light", .. var rest] when TimerOptions.Parse(rest, LightBenchmark.Defaults) is { } timers:
        return await new LightBenchmark(timers, Console.Out).RunAsync() ? 0 : 1;
    case ["restart", .. var rest] when TimerOptions.Parse(rest, RestartBenchmark.Defaults) is { Rounds: 1 } timers:
        return await new RestartBenchmark(timers, Console.Out).RunAsync() ? 0 : 1;
    case ["killed-cluster", .. var rest] when TimerOptions.Parse(rest, KilledClusterBenchmark.Defaults) is { } timers:
        return await new KilledClusterBenchmark(timers, Console.Out).RunAsync() ? 0 : 1;
    case ["schedulers", .. var rest]
        when TimerOptions.Parse(rest, SchedulersBenchmark.Defaults) is { OlderSilo: null, Seconds: > 1 } timers:
        return await new SchedulersBenchmark(timers, Console.Out).RunAsync() ? 0 : 1;
    case ["deadlines", .. var rest]
        when TimerOptions.Parse(rest, DeadlinesBenchmark.Defaults) is { } timers && DeadlinesBenchmark.Accepts(timers):
        return await new DeadlinesBenchmark(timers, Console.Out).RunAsync() ? 0 : 1;
    case ["local", .. var rest]
        when TimerOptions.Parse(rest, LocalBenchmark.Defaults) is { Silo: null, OlderSilo: null } timers:
        return await new LocalBenchmark(timers, Console.Out).RunAsync() ? 0 : 1;
    case ["calls", .. var rest]
        when TimerOptions.Parse(rest, CallsBenchmark.Defaults) is { OlderSilo: null } timers
            && CallsBenchmark.Accepts(timers):
        return await new CallsBenchmark(timers, Console.Out).RunAsync() ? 0 : 1;
    case ["faults", .. var rest] when FaultsBenchmark.Accepts(rest):
        return await FaultsBenchmark.RunAsync(rest, Console.Out) ? 0 : 1;
    case ["routes"]:
        return await RouteBenchmark.RunAsync();
    case ["storage", ..] when BenchmarkOptions.Parse(args.AsSpan(1)) is { } options:
        return await StorageBenchmark.RunAsync(options) ? 0 : 1;
    default:
        Console.Error.WriteLine(Usage);
        return 2;
}
