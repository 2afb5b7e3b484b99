// An application that creates and runs jobs with one product. The benchmark "schedulers" sends it a command on each
// line, and it replies with a line that starts with "done". It exits when its standard input closes.
using System.Globalization;
using TimeMachine.BenchmarkApplication;

IProduct? product = args switch
{
    ["time-machine", var key, .. var urls] => await TimeMachineProduct.StartAsync(key, urls),
    ["quartz", var connection] => await QuartzProduct.StartAsync(new Database(connection)),
    ["hangfire", var connection] => new HangfireProduct(new Database(connection)),
    _ => null,
};
if (product is null)
{
    Console.Error.WriteLine("The benchmark \"schedulers\" starts this program. See tests/Benchmarks/README.md.");
    return 2;
}

Console.WriteLine($"done {product.Versions}");

// Reading the console blocks, so it must not take a thread from the product's pool.
while (await Task.Factory.StartNew(Console.ReadLine, TaskCreationOptions.LongRunning) is { } line)
{
    var words = line.Split(' ');
    long[] numbers = [.. words.Skip(1).Select(static word => long.Parse(word, CultureInfo.InvariantCulture))];
    switch (words[0], numbers)
    {
        case ("store", [var first, var count, var firstDueMs, var gapMs, var workMs]):
            await product.StoreAsync(new JobSeries(first, (int)count, firstDueMs, gapMs, workMs));
            Console.WriteLine("done");
            break;
        case ("create", [var callerCount, var lengthMs]):
            var length = TimeSpan.FromMilliseconds(lengthMs);
            var createdCount = await Callers.CreateAsync(product.CreateAsync, callerCount, length);
            Console.WriteLine($"done {createdCount}");
            break;
        case ("tidy", []):
            await product.TidyAsync();
            Console.WriteLine("done");
            break;
        default:
            throw new InvalidOperationException($"Unknown command: {line}");
    }
}

return 0;
