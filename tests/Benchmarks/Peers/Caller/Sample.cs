using System.Globalization;
using System.Security.Cryptography;

namespace TimeMachine.BenchmarkCaller;

/// <summary>One measurement, as CallRow.cs describes it.</summary>
internal sealed record Sample(
    string Operation, string Database, int Count, int Callers, string Text, TimeSpan Length, string Directory)
{
    public const int BatchJobs = 200;
    public const int CustomerJobs = 5;
    public const int PageJobs = 20;
    public const int Schedules = 10_000;

    public string Sqlite => $"Data Source={Path.Combine(Directory, "jobs.db")}";

    public static Sample Parse(string line)
    {
        var words = line.Split(' ', 7);
        int[] numbers = [.. words[2..6].Select(static word => int.Parse(word, CultureInfo.InvariantCulture))];
        var text = RandomNumberGenerator.GetHexString(numbers[2]);
        return new Sample(
            words[0], words[1], numbers[0], numbers[1], text, TimeSpan.FromMilliseconds(numbers[3]), words[6]);
    }

    /// <summary>Returns a random time between 24 and 48 hours from now.</summary>
    public static DateTimeOffset Later() => DateTimeOffset.UtcNow.AddDays(1 + Random.Shared.NextDouble());

    public static string IdOf(int number) => $"job-{number}";

    public static string CustomerOf(int job) => $"customer-{job / CustomerJobs}";
}
