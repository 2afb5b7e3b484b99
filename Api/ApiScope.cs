namespace TimeMachine.Api;

/// <summary>The permissions of a key.</summary>
public enum ApiScope
{
    /// <summary>No key is needed: health probes.</summary>
    None = 0,

    /// <summary>To read jobs, routes and limits of databases.</summary>
    Read = 1,

    /// <summary>To create, change and delete jobs.</summary>
    Write = 2,

    /// <summary>To change routes.</summary>
    Admin = 3,

    /// <summary>To read the state of the cluster, its databases and its keys.</summary>
    ClusterRead = 4,

    /// <summary>To change the cluster, the limits of its databases and its keys.</summary>
    ClusterAdmin = 5,

    /// <summary>Any valid key, whatever its scopes are.</summary>
    AnyKey = 6,

    /// <summary>To pull, extend and settle the jobs of pull routes. <see cref="Admin"/> includes it.</summary>
    Work = 7,
}
