using System.Buffers;
using Microsoft.AspNetCore.Routing.Matching;
using TimeMachine.Api.Http;

namespace TimeMachine.Api.Endpoints;

/// <summary>Corrects routing where the framework's view of a path differs from the path that the client sent.</summary>
/// <remarks>Kestrel keeps %2F but decodes %25, so two names would become one. It also removes dot segments, and the
/// router ignores case and a trailing slash. Because the correction is part of routing, middleware, the access check
/// and the handler all see the same endpoint and the same names.</remarks>
internal sealed class RawPathPolicy(UnmatchedRequests unmatched) : MatcherPolicy, IEndpointSelectorPolicy
{
    private static readonly SearchValues<char> Ambiguous = SearchValues.Create("%ABCDEFGHIJKLMNOPQRSTUVWXYZ");

    public override int Order => 0;

    public bool AppliesToEndpoints(IReadOnlyList<Endpoint> endpoints) => endpoints.Any(IsFallback);

    public Task ApplyAsync(HttpContext httpContext, CandidateSet candidates)
    {
        // The router ignores the case of methods, but Kestrel does not: it would expect a body after "head".
        var isOddMethod = httpContext.Request.Method.AsSpan().ContainsAnyInRange('a', 'z');
        if (!isOddMethod && IsUnambiguous(httpContext.Request))
        {
            return Task.CompletedTask;
        }

        for (var i = 0; i < candidates.Count; i++)
        {
            if (!IsFallback(candidates[i].Endpoint))
            {
                var isOperation = candidates[i].Endpoint.Metadata.GetMetadata<Operation>() is not null;
                candidates.SetValidity(i, candidates.IsValidCandidate(i) && !isOperation && !isOddMethod);
            }
            else if (unmatched.FindExactly(httpContext.Request) is ({ } endpoint, var values))
            {
                candidates.ReplaceEndpoint(i, endpoint, values);
            }
        }

        return Task.CompletedTask;
    }

    private static bool IsFallback(Endpoint endpoint) => endpoint.Metadata.GetMetadata<UnmatchedRequests>() is not null;

    private static bool IsUnambiguous(HttpRequest request)
    {
        var path = RequestTarget.PathOf(request);
        return path.SequenceEqual(request.Path.Value)
            && !path.ContainsAny(Ambiguous)
            && !path.EndsWith('/')
            && !path.Contains("//", StringComparison.Ordinal);
    }
}
