using System.Web;

namespace TimeMachine.Clients.Tests.Coverage;

/// <summary>Responds to each request with a sample from the OpenAPI document, and notes its parameters.</summary>
internal sealed class SampleNode : HttpMessageHandler
{
    public List<SentRequest> Sent { get; } = [];

    protected override Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request, CancellationToken cancellationToken)
    {
        var operation = Assert.Single(RestDocument.Operations, operation => operation.Matches(request));
        var query = HttpUtility.ParseQueryString(request.RequestUri!.Query).AllKeys.OfType<string>().ToList();
        Sent.Add(new SentRequest(operation.Id, query, [.. request.Headers.Select(header => header.Key)]));

        var body = RestDocument.SampleOf(operation.Response).AsObject();
        if (query.Contains("limit") && query.Contains("cursor"))
        {
            // Each list ends with its second page.
            body["cursor"] = null;
        }

        // A result with a code would be an error.
        body["results"]?[0]!.AsObject().Remove("code");
        return Task.FromResult(new HttpResponseMessage { Content = new StringContent(body.ToJsonString()) });
    }
}

internal sealed record SentRequest(string Operation, List<string> Query, List<string> Headers);
