using System.Text.RegularExpressions;

namespace TimeMachine.EntityFrameworkCore;

/// <summary>Turns the ids of one tenant's entries into the ids of its jobs in the cluster.</summary>
/// <remarks>The tenant <c>ada</c> gets <c>ada:order-1</c> for <c>order-1</c>, and <c>{ada:7}order-1</c> for
/// <c>{7}order-1</c>. A full id stays as it is, so a job has two spellings in the table.</remarks>
/// <param name="tenant">Null leaves all ids as they are.</param>
internal sealed partial class TenantIds(string? tenant)
{
    private const char Separator = ':';

    private readonly string _prefix =
        tenant is null ? "" : Reserved.Replace(tenant, static one => Uri.EscapeDataString(one.Value)) + Separator;

    [GeneratedRegex(@"[%:{}\p{Cc}]")]
    private static partial Regex Reserved { get; }

    [GeneratedRegex(@"\A[0-9a-f]{12}7[0-9a-f]{3}[89ab][0-9a-f]{15}\z")]
    private static partial Regex Generated { get; }

    /// <summary>Returns whether an id has the form that <c>Schedule</c> gives a job without an id or a lane.</summary>
    public static bool IsGenerated(string id) => Generated.IsMatch(id);

    /// <summary>Returns the tenants that an id may name: at its start, or at the start of its key.</summary>
    public static IEnumerable<string> NamesIn(string id) => new[] { id, JobLane.KeyOf(id) }.OfType<string>()
        .Where(static text => text.Contains(Separator, StringComparison.Ordinal))
        .Select(static text => Uri.UnescapeDataString(text.Split(Separator, 2)[0]));

    public string FullIdOf(string id)
    {
        var key = JobLane.KeyOf(id);
        var isFull = _prefix.Length == 0 || IsGenerated(id) || IsOwn(id) || (key is not null && IsOwn(key));
        return isFull ? id : id.Insert(PrefixIndexOf(id), _prefix);
    }

    /// <summary>Returns the texts that the table may have for a full id, or for a full key in braces.</summary>
    public string[] SpellingsOf(string full)
    {
        var index = PrefixIndexOf(full);
        return _prefix.Length > 0 && full.AsSpan(index).StartsWith(_prefix, StringComparison.Ordinal)
            ? [full, full.Remove(index, _prefix.Length)]
            : [full];
    }

    private static int PrefixIndexOf(string id) =>
        JobLane.KeyOf(id) is null ? 0 : id.IndexOf('{', StringComparison.Ordinal) + 1;

    private bool IsOwn(string text) => (text + Separator).StartsWith(_prefix, StringComparison.Ordinal);
}
