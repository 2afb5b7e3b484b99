using System.Globalization;
using System.Runtime.InteropServices;

namespace TimeMachine.Benchmarks.Local;

/// <summary>The resident memory of some processes, with each page counted once (Linux). This is their proportional set
/// size on a machine that runs nothing else. The kernel's figure is lower here, because the benchmark and the other
/// products share the runtime's pages.</summary>
/// <param name="AnonymousMib">The part that no file backs.</param>
internal sealed record OwnMemory(double Mib, double AnonymousMib)
{
    /// <summary>The bits of an entry of <c>pagemap</c> for a resident page of a file or of shared memory.</summary>
    private const ulong ResidentFilePage = (1UL << 63) | (1UL << 61);

    public static OwnMemory Of(IReadOnlyList<int> processes)
    {
        var anonymousMib = processes.Sum(AnonymousKibOf) / 1_024.0;
        var pageCount = processes.SelectMany(FilePagesOf).Distinct().LongCount();
        return new OwnMemory(anonymousMib + (pageCount * Environment.SystemPageSize / (double)(1 << 20)), anonymousMib);
    }

    private static long AnonymousKibOf(int process) => File.ReadLines($"/proc/{process}/smaps_rollup")
        .Select(WordsOf).Where(static words => words[0] == "Anonymous:")
        .Sum(static words => long.Parse(words[1], CultureInfo.InvariantCulture));

    private static IEnumerable<(string File, long Page)> FilePagesOf(int process)
    {
        using var pagemap = File.OpenHandle($"/proc/{process}/pagemap");
        foreach (var words in File.ReadAllLines($"/proc/{process}/maps").Select(WordsOf))
        {
            if (words is not [var range, _, var offset, var device, not "0" and var inode, ..])
            {
                continue;
            }

            var bounds = Array.ConvertAll(range.Split('-'), PageOf);
            var entries = new ulong[bounds[1] - bounds[0]];
            RandomAccess.Read(pagemap, MemoryMarshal.AsBytes(entries.AsSpan()), bounds[0] * sizeof(ulong));
            var (file, first) = ($"{device} {inode}", PageOf(offset));
            foreach (var (index, _) in entries.Index().Where(
                static entry => (entry.Item & ResidentFilePage) == ResidentFilePage))
            {
                yield return (file, first + index);
            }
        }
    }

    private static long PageOf(string address) =>
        long.Parse(address, NumberStyles.HexNumber, CultureInfo.InvariantCulture) / Environment.SystemPageSize;

    private static string[] WordsOf(string line) => line.Split(' ', StringSplitOptions.RemoveEmptyEntries);
}
