namespace TimeMachine.Local;

/// <summary>One line of Linux's <c>/proc/self/mountinfo</c>.</summary>
/// <param name="Id">The number of the mount.</param>
/// <param name="ParentId">The number of the mount on which this one lies.</param>
/// <param name="Root">The mounted directory's path within its own file system.</param>
/// <param name="Point">The path at which this process sees that directory.</param>
/// <param name="Type">The type of the file system, such as <c>ext4</c>.</param>
internal sealed record Mount(string Id, string ParentId, string Root, string Point, string Type)
{
    /// <summary>Returns the mount that holds a path; null if the lines have none.</summary>
    /// <param name="path">An absolute path without links.</param>
    /// <param name="lines">The lines of the file.</param>
    /// <remarks>A mount can hide another with a longer path, so this descends from the root as the kernel does.
    /// </remarks>
    public static Mount? Find(string path, IEnumerable<string> lines)
    {
        var left = lines.Select(Parse).OfType<Mount>().Where(mount => mount.Contains(path)).ToList();
        var next = left.Where(mount => !left.Exists(mount.LiesOn)).MinBy(static mount => mount.Point.Length);
        Mount? found = null;
        while (next is not null)
        {
            found = next;
            left.Remove(found);
            next = left.Where(mount => mount.LiesOn(found)).MinBy(static mount => mount.Point.Length);
        }

        return found;
    }

    private static Mount? Parse(string line)
    {
        // A varying number of optional fields stands before the hyphen.
        var fields = line.Split(' ');
        var typeIndex = Array.IndexOf(fields, "-") + 1;
        return typeIndex > 6 && typeIndex < fields.Length
            ? new Mount(fields[0], fields[1], Unescape(fields[3]), Unescape(fields[4]), fields[typeIndex])
            : null;
    }

    private static string Unescape(string path) => path
        .Replace(@"\040", " ", StringComparison.Ordinal)
        .Replace(@"\011", "\t", StringComparison.Ordinal)
        .Replace(@"\012", "\n", StringComparison.Ordinal)
        .Replace(@"\134", @"\", StringComparison.Ordinal);

    private bool LiesOn(Mount other) => other.Id == ParentId && other.Id != Id;

    private bool Contains(string path) => (path + "/").StartsWith(Point.TrimEnd('/') + "/", StringComparison.Ordinal);
}
