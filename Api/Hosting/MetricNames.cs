using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;
using TimeMachine.Api.Access;

namespace TimeMachine.Api.Hosting;

/// <summary>Hides the names of databases and routes in the metrics from a client without a key.</summary>
/// <remarks>Each name becomes a code that is the same on all nodes, so alerts and dashboards work without a key. A
/// refused key gets the codes too, because stored keys cannot be checked during the outages that metrics must show.
/// </remarks>
/// <param name="access">Checks keys, and logs the refused ones.</param>
/// <param name="secret">Keeps a client from computing the code of a name that it has guessed.</param>
internal sealed partial class MetricNames(AccessCheck access, byte[] secret)
{
    /// <summary>Stands for all routes and databases that have no series of their own.</summary>
    private const string Other = "other";

    private static readonly RequiredScope Scope = new(ApiScope.ClusterRead, []);

    public async Task<string> ShowAsync(HttpContext http, string metrics)
    {
        var isAllowed = http.Request.Headers.Authorization.Count > 0
            && (await access.JudgeAsync(http, "metrics", Scope, database: null)).Caller is not null;
        return isAllowed ? metrics : Hide(metrics);
    }

    [GeneratedRegex("""(?<=[{,])(?<label>db|route)="(?<name>(?:[^"\\]|\\.)*)["]""")]
    private static partial Regex Label();

    /// <summary>Labels are sorted, so a route follows its database. Its code depends on both: otherwise a tenant could
    /// recognize another one's route by creating a route of the same name.</summary>
    private string Hide(string metrics)
    {
        var database = "";
        Dictionary<string, string> codes = [];
        return Label().Replace(metrics, found =>
        {
            var label = found.Groups["label"].Value;
            database = label == "db" ? found.Value : database;
            var subject = database + found.Value;
            if (!codes.TryGetValue(subject, out var code))
            {
                var hash = HMACSHA256.HashData(secret, Encoding.UTF8.GetBytes(subject));
                code = codes[subject] = "hidden-" + Convert.ToHexStringLower(hash, 0, 8);
            }

            return found.Groups["name"].Value == Other ? found.Value : $"{label}=\"{code}\"";
        });
    }
}
