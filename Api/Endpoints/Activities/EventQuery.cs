using Microsoft.AspNetCore.Mvc;
using TimeMachine.Api.Endpoints.Search;

namespace TimeMachine.Api.Endpoints.Activities;

/// <summary>The query parameters that select events: those of <see cref="FilterQuery"/> without its times.</summary>
internal readonly record struct EventQuery
{
    [FromQuery(Name = "collection"), Description("Only jobs of this collection.")]
    public string? Collection { get; init; }

    [FromQuery(Name = "route"), Description("Only jobs of this route.")]
    public string? Route { get; init; }

    [FromQuery(Name = "state"), Description("Only changes to these states, such as `dead,unknown`.")]
    public string? State { get; init; }

    [FromQuery(Name = "id_prefix"), Description("Only jobs whose ids begin with this text.")]
    public string? IdPrefix { get; init; }

    [FromQuery(Name = "tags"), Description("Only jobs with all of these tags, such as `customer=7,region=eu`.")]
    public string? Tags { get; init; }

    /// <inheritdoc cref="FilterQuery.Check"/>
    public ErrorReply? Check(out JobSelector selector) =>
        new FilterQuery { Collection = Collection, Route = Route, State = State, IdPrefix = IdPrefix, Tags = Tags }
            .Check(out selector);
}
