using System.Diagnostics;
using TimeMachine.Benchmarks.Load;
using TimeMachine.Benchmarks.Schedulers;
using TimeMachine.Benchmarks.Timers;
using TimeMachine.Chaos;

namespace TimeMachine.Benchmarks.Local;

/// <summary>Compares a local node with Quartz.NET and Hangfire on SQLite, in one web application. The products take
/// turns for starts and creates, and run side by side at a small load.</summary>
internal sealed class LocalBenchmark(TimerOptions options, TextWriter output)
{
    private const int SettleMs = 5_000;

    private static readonly Dictionary<string, string> Titles = new()
    {
        ["local"] = "Native node",
        ["local-r2r"] = "ReadyToRun node",
        ["quartz"] = "Quartz.NET",
        ["quartz-wal"] = "Quartz.NET with WAL",
        ["hangfire"] = "Hangfire",
        ["hangfire-polls"] = "Hangfire with short polls",
        ["none"] = "No scheduler",
    };

    private readonly RunClock _clock = new();
    private readonly Stopwatch _watch = Stopwatch.StartNew();
    private long _createdCount;

    /// <summary>A sample of 15 s has one of Hangfire's default polls.</summary>
    public static TimerOptions Defaults { get; } =
        new() { Jobs = 0, Seconds = 15, WarmUpSeconds = 120, Connections = 32, Systems = [.. Titles.Keys] };

    /// <summary>Returns whether each request has succeeded, and each due job has run.</summary>
    public async Task<bool> RunAsync()
    {
        var products = options.Systems
            .Select((system, index) => new LocalProduct(system, Titles[system], options.FirstPort + index)).ToList();
        try
        {
            if (!products.TrueForAll(static product => File.Exists(product.ProgramFile)))
            {
                await output.WriteLineAsync("First run: tests/Benchmarks/Peers/Web/publish.sh");
                return false;
            }

            await MeasureAsync(products);
        }
        finally
        {
            products.ForEach(static product => product.Dispose());
        }

        var results = products.ConvertAll(static product => product.Result);
        foreach (var result in results)
        {
            await output.WriteResultAsync(result);
        }

        var facts = await RunFacts.ReadAsync();
        var table = SchedulersBenchmark.TableOf([.. results, .. RatiosOf(products)]);
        await output.WriteLineAsync($"\n{table}\n{facts.Machine}");
        return results.TrueForAll(static result => result.Problems.Count == 0);
    }

    /// <summary>Returns a column for each of our nodes, with its ratios to Quartz.NET with WAL.</summary>
    private static IEnumerable<WorkloadResult> RatiosOf(List<LocalProduct> products) =>
        from ours in products
        from peer in products
        where ours.IsOurs && peer.Result.Name == Titles["quartz-wal"]
        select BuildRatios.ColumnOf($"{ours.Result.Name} / {peer.Result.Name}", ours.Result, peer.Result);

    private static async Task InTurnAsync(List<LocalProduct> products, int rounds, Func<LocalProduct, Task> step)
    {
        for (var round = 0; round < rounds; round++)
        {
            foreach (var product in products)
            {
                await product.TryAsync(() => step(product));
            }
        }
    }

    private static Task SideBySideAsync(List<LocalProduct> products, Func<LocalProduct, Task> step) =>
        Task.WhenAll(products.Select(product => product.TryAsync(() => step(product))));

    private async Task MeasureAsync(List<LocalProduct> products)
    {
        var schedulers = products.FindAll(static product => product.HasScheduler);
        await InTurnAsync(products, options.Rounds, static product => product.MeasureStartsAsync());
        await WriteEndAsync("starts");

        await InTurnAsync(products, rounds: 1, static product => product.StartAsync());
        await InTurnAsync(products, rounds: 1, static product => product.CreateLaterJobAsync());
        await LoadAsync(products, options.WarmUpSeconds + (options.Rounds * options.Seconds), MeasureCostsAsync);
        await WriteEndAsync("small load");
        await SideBySideAsync(products, product => SampleAsync(product, "idle", _clock.NowMs + SettleMs));

        var steady = schedulers.FindAll(static product => !product.RunsInBursts);
        await LoadAsync(steady, options.Rounds * 2 * options.Seconds, MeasureLatenessAsync);
        await WriteEndAsync("idle and lateness");

        // The creates come last, because they leave more jobs in a faster product.
        await InTurnAsync(schedulers, rounds: 1, CreateAsync);
        await InTurnAsync(
            schedulers, options.Rounds, async product => product.Result.Add(Rows.Creates, await CreateAsync(product)));
        await WriteEndAsync("creates");
    }

    private Task WriteEndAsync(string step) => output.WriteLineAsync($"{step}: done after {_watch.Elapsed:m\\:ss}");

    /// <summary>The jobs of the products alternate, so that their threads seldom interrupt each other.</summary>
    private Task LoadAsync(List<LocalProduct> products, int seconds, Func<SmallLoad, Task> measure)
    {
        var firstMs = _clock.NowMs + SmallLoad.GapMs;
        var first = _createdCount;
        _createdCount += SmallLoad.PerSecond * seconds;
        return SideBySideAsync(products, product =>
        {
            var offsetMs = products.IndexOf(product) * SmallLoad.GapMs / 2 / products.Count;
            return measure(new SmallLoad(product, _clock, firstMs + offsetMs, first, seconds));
        });
    }

    private async Task MeasureCostsAsync(SmallLoad load)
    {
        var fromMs = load.FirstMs + (1_000 * options.WarmUpSeconds);
        await Task.WhenAll(load.RunAsync(), SampleAsync(load.Product, $"{SmallLoad.PerSecond} jobs a second", fromMs));
        var count = SmallLoad.PerSecond * load.Seconds;
        load.Product.Result.Add($"data on disk after {count:N0} jobs, MiB", load.Product.DiskMib);
        if (load.Product.RunsInBursts)
        {
            AddLateness(load, options.WarmUpSeconds);
        }
    }

    private async Task MeasureLatenessAsync(SmallLoad load)
    {
        await load.RunAsync();
        AddLateness(load, fromSecond: 0);
    }

    private void AddLateness(SmallLoad load, int fromSecond)
    {
        var seconds = (load.Seconds - fromSecond) / options.Rounds;
        for (var round = 0; round < options.Rounds; round++)
        {
            load.AddLateness(fromSecond + (round * seconds), seconds);
        }
    }

    private async Task SampleAsync(LocalProduct product, string load, long fromMs)
    {
        await _clock.WaitAsync(fromMs);
        for (var round = 1; round <= options.Rounds; round++)
        {
            var usage = product.Process.StartUsage();
            await _clock.WaitAsync(fromMs + (1_000L * round * options.Seconds));
            product.Result.Add($"{load}: CPU, % of a core", usage.PercentOfCore);
        }

        // Reading the pages locks them, so it must not disturb a sample.
        product.AddMemory(load);
    }

    private Task<double> CreateAsync(LocalProduct product) =>
        product.Process.MeasureCreatesAsync(options.Connections, options.Length / 4);
}
