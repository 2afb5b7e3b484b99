using System.Globalization;

namespace TimeMachine.BenchmarkApplication;

/// <summary>The handler of all jobs. It prints its start time last, so a killed attempt does not count.</summary>
public static class Handler
{
    private const int TextLength = 100;

    public static string TextOf(string number, long workMs) =>
        $"{number} {workMs} {Guid.NewGuid():N} the payment for this order is overdue".PadRight(TextLength, '.');

    public static async Task RunAsync(string text)
    {
        var beganUs = (DateTime.UtcNow - DateTime.UnixEpoch).Ticks / TimeSpan.TicksPerMicrosecond;
        var words = text.Split(' ', 3);
        var workMs = int.Parse(words[1], CultureInfo.InvariantCulture);
        if (workMs > 0)
        {
            Console.WriteLine("working");
            await Task.Delay(workMs);
        }

        Console.WriteLine($"ran {words[0]} {beganUs}");
    }
}
