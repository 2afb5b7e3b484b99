using TimeMachine.Api.Hosting;

await using var app = ApiProcess.TryBuild(args, out var problem);
if (app is null)
{
    await Console.Error.WriteLineAsync(problem);
    return ApiProcess.BadConfiguration;
}

return await ApiProcess.RunAsync(app);

/// <summary>Without this declaration, ASP.NET makes the class public. It would then clash with the application's
/// <c>Program</c> in every test project that uses the test server.</summary>
internal static partial class Program;
