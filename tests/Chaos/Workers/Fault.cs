namespace TimeMachine.Chaos.Workers;

/// <summary>What a <see cref="FaultProxy"/> does to a request.</summary>
internal abstract record Fault
{
    /// <summary>Responses that proxies, firewalls and login pages give in place of a node.</summary>
    public static readonly IReadOnlyList<Fault> Pages =
    [
        Html(500), Html(404), Html(403), Html(400), Html(520), Html(200),
        new Page(401, "application/json", """{"code":"unauthorized","message":"Sign in first."}"""),
        new Page(200, "application/json", """{"status":"ok"}"""),
    ];

    public static Page Html(int status) => new(status, "text/html", "<html><body>Try again later.</body></html>");

    /// <summary>The proxy responds by itself.</summary>
    public sealed record Page(int Status, string ContentType, string Body) : Fault;

    /// <summary>The connection closes before the node gets the request.</summary>
    public sealed record Close : Fault;

    /// <summary>The node performs the request, but only half of its response arrives.</summary>
    public sealed record Cut : Fault;

    /// <summary>The node does not get the request, and no response comes.</summary>
    public sealed record Silence : Fault;

    /// <summary>The request loses its key, so the node refuses it.</summary>
    public sealed record NoKey : Fault;
}
