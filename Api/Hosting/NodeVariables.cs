using System.Collections;

namespace TimeMachine.Api.Hosting;

/// <summary>Reads environment variables as a node does, so one set serves both: <c>TIMEMACHINE_SQL__PROVIDER</c> is
/// <c>TimeMachine:Sql:Provider</c>.</summary>
internal static class NodeVariables
{
    private const string Prefix = "TIMEMACHINE_";

    public static Dictionary<string, string?> Read(IDictionary environment)
    {
        var settings = new Dictionary<string, string?>(StringComparer.OrdinalIgnoreCase);
        foreach (var name in environment.Keys.Cast<string>().Order(StringComparer.Ordinal))
        {
            // Two underscores after the prefix are the framework's form, which it reads itself.
            if (name.StartsWith(Prefix, StringComparison.OrdinalIgnoreCase)
                && name.IndexOf("__", StringComparison.Ordinal) > Prefix.Length)
            {
                var key = name[Prefix.Length..].Replace("__", ":", StringComparison.Ordinal);
                settings["TimeMachine:" + key] = (string?)environment[name];
            }
        }

        return settings;
    }
}
