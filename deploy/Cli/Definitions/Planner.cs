using TimeMachine.Api.Endpoints;
using TimeMachine.Cli.Files;
using TimeMachine.Grains.Interfaces.Validation;

namespace TimeMachine.Cli.Definitions;

/// <summary>Compares a file with the cluster, and finds the errors of the file. It changes nothing.</summary>
internal sealed class Planner(Session session, DefinitionSet file, Problems problems, bool prunes)
{
    private readonly Dictionary<Scope, Dictionary<string, Definition>> _current = [];

    /// <summary>Returns the valid changes in an order in which no schedule lacks its route.</summary>
    public async Task<List<Change>> PlanAsync()
    {
        foreach (var scope in file.Scopes.Union(file.Scopes.Select(RoutesOf)))
        {
            _current[scope] = (await scope.ReadAsync(session, file)).ToDictionary(static one => one.Id);
        }

        var changes = new List<Change>();
        foreach (var wanted in file.All)
        {
            if (problems.Try(() => Compare(wanted)) is { Differences.Count: > 0 } change
                && (wanted.Scope.Kind != Kind.Schedule || await HasValidTimingAsync(change)))
            {
                changes.Add(change);
            }
        }

        foreach (var (scope, all) in _current)
        {
            if (scope.Kind == Kind.Route && all.Values.Any(IsDeleted))
            {
                await CheckOtherAlertsAsync(scope);
            }
        }

        // A route may have to stay, and then so does the one that it notifies.
        var existing = _current.Values.SelectMany(static all => all.Values).ToList();
        var notified = existing.Select(static one => (one.Scope, one.OnDead)).ToHashSet();
        var deleted = existing.Where(IsDeleted).OrderByDescending(static one => one.Scope.Kind)
            .ThenBy(one => notified.Contains((one.Scope, one.Id))).ThenBy(static one => one.OnDead is null);
        return [.. changes, .. deleted.Select(static one => new Change(one, null, []))];
    }

    private static Scope RoutesOf(Scope scope) => new(Kind.Route, scope.Database);

    private bool IsDeleted(Definition current) =>
        prunes && file.Scopes.Contains(current.Scope) && !file.Contains(current.Scope, current.Id);

    private Change? Compare(Definition wanted)
    {
        if (wanted.Scope.Kind == Kind.Route)
        {
            wanted = new RouteVariables(session.Terminal.Variable).Fill(wanted);
        }

        var current = _current[wanted.Scope].GetValueOrDefault(wanted.Id);
        if (wanted.IsPartial && current is not null)
        {
            wanted = wanted with { Fields = wanted.Fields.UnionBy(current.Body, static one => one.Key).ToDictionary() };
        }

        var change = new Change(current, wanted, Difference.Between(current, wanted));
        if (current is null && wanted.IsFinished)
        {
            session.Note($"{wanted.Name} is not created, because its state is finished.");
            return null;
        }

        if (current is not null && change.Affects("type"))
        {
            throw wanted.Refuse("type cannot be changed. Delete the route first, or use another id.");
        }

        if (current is { IsPaused: true } && change.Affects("paused")
            && wanted.Fields.TryGetValue("version", out var version) && version != current.Fields["version"])
        {
            throw wanted.Refuse($"This would resume the {wanted.Scope.Word}, which has changed since it was listed.");
        }

        var hidden = Definition.Credentials.Where(name => wanted.Shows(name) && !change.Affects(name)).ToList();
        if (current is null && hidden is not [])
        {
            throw wanted.Refuse($"The route would send without its {string.Join(" and ", hidden)}, because a list has "
                + "no credentials. Add them to the file, or first create the route with them.");
        }

        if (current is not null && change.Affects("webhook_url"))
        {
            CheckMove(current, wanted);
        }

        if (change.Affects("hours") && wanted.TextOf("hours", "time_zone") is { } zone && Zones.IdOf(zone) is null)
        {
            throw wanted.Refuse($"hours.time_zone must be a time zone, such as Europe/Berlin, but is '{zone}'.");
        }

        CheckRoute(wanted, wanted.TextOf("route"), isRequired: change.Differences.Count > 0);
        CheckRoute(wanted, wanted.AlertRoute, isRequired: change.Differences.Count > 0);
        CheckRoute(wanted, wanted.OnDead, isRequired: false);
        return change;
    }

    private static void CheckMove(Definition current, Definition wanted)
    {
        var kept = PutBody.KeptCredentials(wanted.Id, JsonText.ObjectOf(wanted.Body)).Where(current.Shows).ToList();
        if (WebhookUrlRules.CheckMove(current.TextOf("webhook_url")!, wanted.TextOf("webhook_url")!, kept) is { } error)
        {
            throw wanted.Refuse(error.Message);
        }
    }

    private void CheckRoute(Definition user, string? id, bool isRequired)
    {
        var routes = RoutesOf(user.Scope);
        if (id is null || file.Contains(routes, id))
        {
            return;
        }

        var route = _current[routes].GetValueOrDefault(id);
        if (route is null ? isRequired : IsDeleted(route))
        {
            throw user.Refuse(route is null
                ? $"The database {routes.Database} has no route {JsonText.Quote(id)}."
                : $"It needs the route {JsonText.Quote(id)}, which --prune would delete.");
        }
    }

    /// <summary>A node deletes a route that gets only alerts. Schedules outside the file would then lose them.
    /// </summary>
    private async Task CheckOtherAlertsAsync(Scope routes)
    {
        var schedules = session.ListAsync(new Scope(Kind.Schedule, routes.Database).Path, "schedules");
        await foreach (var schedule in schedules.Select(static item => Definition.Of(item)))
        {
            if (!file.Scopes.Contains(schedule.Scope) && schedule.AlertRoute is { } id
                && _current[routes].TryGetValue(id, out var route) && IsDeleted(route))
            {
                problems.Add($"{schedule.Name}: Its alerts go to {route.Name}, which --prune would delete.");
            }
        }
    }

    private async Task<bool> HasValidTimingAsync(Change change)
    {
        var wanted = change.Subject;
        var timing = JsonText.ObjectOf(wanted.Body.Where(static field => PutBody.TimingFields.Contains(field.Key)));
        try
        {
            var preview = await session.SendAsync(new(HttpMethod.Post, wanted.Scope.Path + "/preview", timing));
            change.TimingWarning = Cells.Find(preview, "warning")?.GetString();
            var isNewExpression = change.Current is null || change.Affects("cron") || change.Affects("dialect");
            if (isNewExpression && preview.TryGetProperty("ambiguous", out _))
            {
                problems.Add(wanted.Refuse(change.TimingWarning!).Message);
                return false;
            }

            session.Note(change.TimingWarning is { } warning ? $"{wanted.Name}: {warning}" : null);
            if (change.Current is not null || preview.GetProperty("times").GetArrayLength() > 0)
            {
                return true;
            }

            problems.Add(wanted.Refuse("A new schedule must have a time in the future.").Message);
        }
        catch (TimeMachineException failure) when (failure.Error.Code == "E001")
        {
            problems.Add(wanted.Refuse(failure.Error.Message).Message);
        }

        return false;
    }
}
