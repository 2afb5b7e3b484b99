// Calls the operations of one .NET product. The benchmark "calls" sends three lines for each sample: its description,
// "run" and "end". Each reply starts with "done". caller.mjs and caller.py follow the same protocol.
using TimeMachine.BenchmarkCaller;

if (args is not [var product, var key, var addresses])
{
    Console.Error.WriteLine("The benchmark \"calls\" starts this program. See tests/Benchmarks/README.md.");
    return 2;
}

while (await ReadLineAsync() is { } line)
{
    var sample = Sample.Parse(line);
    await using (IProduct calls = product == "quartz"
        ? await QuartzCalls.CreateAsync(sample)
        : await ClientCalls.StartAsync(sample, key, addresses.Split(','), usesGateways: product == "orleans"))
    {
        var operation = await calls.PrepareAsync();
        Console.WriteLine("done");
        await ReadLineAsync();
        var (count, elapsed) = await operation.RunAsync(sample);
        Console.WriteLine(FormattableString.Invariant($"done {count} {elapsed.TotalSeconds}"));
        await ReadLineAsync();
    }

    Console.WriteLine("done");
}

return 0;

// Reading the console blocks, so it must not take a thread from the product's pool.
static Task<string?> ReadLineAsync() => Task.Factory.StartNew(
    Console.ReadLine, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
