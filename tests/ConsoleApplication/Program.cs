// The application of Api/Console/test/mapped.test.mjs. Its sign-in needs no password, and a user's name is the role.
using System.Collections.Concurrent;
using System.Security.Claims;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.DataProtection;
using TimeMachine.Client;
using TimeMachine.ConsoleApplication;

var builder = WebApplication.CreateBuilder(args);
builder.Configuration["TimeMachine:LocalNode:Node:AllowUnsafeDisk"] = "true";
builder.Services.AddDataProtection().PersistKeysToFileSystem(new DirectoryInfo("cookie-keys"));
builder.Services.AddAuthentication().AddCookie(cookie =>
{
    cookie.LoginPath = "/sign-in";
    cookie.AccessDeniedPath = "/denied";
});
builder.Services.AddAuthorizationBuilder()
    .AddPolicy("Staff", policy => policy.RequireRole("operator", "viewer"))
    .AddPolicy("Operators", policy => policy.RequireRole("operator"));

var tried = new ConcurrentDictionary<string, bool>();
builder.Services.AddTimeMachine().UseLocalNode("jobs")
    .AddJobType((Invoice job) => tried.TryAdd(job.Id, value: true)
        ? JobOutcome.Never.Because("The mail server has refused the invoice.")
        : JobOutcome.Done)
    .AddJobType<Report>((Report _) => JobOutcome.Done, new()
    {
        Timeout = TimeSpan.FromMinutes(5),
        Schedule = new(new Report(), "0 2 1 1 *"),
    });

var app = builder.Build();
app.MapTimeMachineConsole("/admin/jobs", "Staff", new() { WritePolicy = "Operators" });
app.MapGet("/sign-in", (string? returnUrl) => Results.Content(
    $"""
    Please sign in.<form method="post" action="/return?to={Uri.EscapeDataString(returnUrl ?? "/")}">
    <input type="submit" value="Enter as viewer"></form>
    """,
    "text/html"));
app.MapGet("/denied", () => "Access denied.");
app.MapPost("/sign-in", (string user, int? daysAgo, HttpContext http) => SignInAsync(http, user, daysAgo ?? 0));
app.MapPost("/return", async (string to, HttpContext http) =>
{
    await SignInAsync(http, "viewer", daysAgo: 0);
    return Results.LocalRedirect(to);
});
app.MapPost("/invoices", (string id, IJobScheduler jobs) =>
    jobs.ScheduleAsync(new Invoice(id), after: TimeSpan.Zero, id: id));
await app.RunAsync();

// The cookie lasts 14 days, and slides after 7.
static Task SignInAsync(HttpContext http, string user, int daysAgo) => http.SignInAsync(
    new ClaimsPrincipal(new ClaimsIdentity([new(ClaimTypes.Name, user), new(ClaimTypes.Role, user)], "test")),
    new AuthenticationProperties { IssuedUtc = TimeProvider.System.GetUtcNow().AddDays(-daysAgo) });
