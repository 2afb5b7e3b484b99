namespace TimeMachine.Grains.Interfaces;

/// <summary>How the jobs of a route are delivered.</summary>
[GenerateSerializer]
[Alias("timemachine.route-type")]
public enum RouteType
{
    /// <summary>A node sends each job to the route's URL.</summary>
    Webhook = 0,

    /// <summary>Workers ask for the jobs.</summary>
    Pull = 1,
}
