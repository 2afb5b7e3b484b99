using System.Collections;
using System.Security.Cryptography;
using System.Text;

namespace TimeMachine.Api.Endpoints.Gatherings;

/// <summary>The headers with which clients gather their calls, and aim them at the leaders.</summary>
internal static class GatheringHeaders
{
    private const string Leads = "Time-Machine-Leads";

    /// <summary>Returns the key of a call that has none, from the request's key. The hash keeps the result within the
    /// length of a key.</summary>
    public static string? KeyOf(string? requestKey, int index) => requestKey is null
        ? null
        : $"{Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(requestKey)))}/{index}";

    /// <summary>Names the vnodes that this node leads, if the request asks for them.</summary>
    public static void ReportLeads(HttpContext http, IJobCalls calls)
    {
        if (http.Request.Headers.ContainsKey(Leads) && calls.FindLedVNodes() is { Length: > 0 } leads)
        {
            var bits = new byte[(leads.Length + 7) / 8];
            new BitArray(leads).CopyTo(bits, 0);
            http.Response.Headers[Leads] = $"{leads.Length}:{Convert.ToBase64String(bits)}";
        }
    }
}
