namespace TimeMachine.Cli.Access;

/// <summary>A sign-in that the cluster has accepted, with the response of <c>GET /whoami</c>.</summary>
internal sealed record SavedSignIn(SignIn SignIn, JsonElement Identity);
