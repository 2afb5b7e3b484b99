using System.Net;
using System.Text.Json.Nodes;

namespace TimeMachine.Cli.Backups;

/// <summary>Restores only what a recovery or a repair has lost since a backup began.</summary>
/// <param name="session">The running command.</param>
/// <param name="pages">The backup and the cluster.</param>
/// <param name="database">The only database to fill; null for all.</param>
internal sealed class FillRun(Session session, PageSender pages, string? database)
{
    private readonly RestoreReport _report = new(session, database);
    private List<JsonElement> _losses = [];

    private JsonObject Fields =>
        new() { ["begun_at"] = pages.File.BegunAt.ToUnixTimeMilliseconds(), ["db"] = database };

    public async Task RunAsync(bool isDryRun)
    {
        _losses = await ReadLossesAsync();
        var open = LossesThatAre("open");
        if (open.Count == 0)
        {
            WriteResult(WhyNothingIsFilled());
            return;
        }

        var found = $"Since this backup began, {NameOf(open)} may have lost data.";
        if (isDryRun)
        {
            WriteResult($"Dry run: the file is intact. {found}");
            return;
        }

        session.Note(found);
        await FillAsync(hasSystemLoss: !open.TrueForAll(IsOfVNode));
        WriteResult($"filled: {_report.Summary}, {Plural.Of(_report.CountOf("databases"), "database")}");
        _report.NoteKept();
        _report.NoteDoubts();
        _report.NotePaused();
    }

    private static bool IsOfVNode(JsonElement loss) => loss.TryGetProperty("vnode", out _);

    private static string NameOf(List<JsonElement> losses)
    {
        var vnodes = losses.FindAll(IsOfVNode).ConvertAll(static loss => loss.GetProperty("vnode"));
        var ofVNodes = $"{(vnodes.Count == 1 ? "vnode" : "vnodes")} {string.Join(", ", vnodes)}";
        if (vnodes.Count == losses.Count)
        {
            return ofVNodes;
        }

        return vnodes.Count == 0 ? "the system group" : $"the system group and {ofVNodes}";
    }

    private async Task<List<JsonElement>> ReadLossesAsync()
    {
        try
        {
            return [.. (await pages.SendAsync(Fields, data: null)).GetProperty("losses").EnumerateArray()];
        }
        catch (TimeMachineException refusal) when (refusal.Error.Status == (int)HttpStatusCode.NotFound)
        {
            throw new InvalidDataException("The node is too old for --fill. Upgrade all nodes first.", refusal);
        }
    }

    private List<JsonElement> LossesThatAre(string state) =>
        _losses.FindAll(loss => loss.GetProperty("state").ValueEquals(state));

    private string WhyNothingIsFilled()
    {
        if (LossesThatAre("filled") is [_, ..] filled)
        {
            return $"Nothing was filled: this backup has already filled the losses of {NameOf(filled)}.";
        }

        return _losses.Count == 0
            ? "Nothing was filled, because nothing was lost: no recovery or repair has recorded a loss."
            : "Nothing was filled, because nothing was lost since this backup began. For the earlier losses of "
                + $"{NameOf(_losses)}, use an older backup.";
    }

    private async Task FillAsync(bool hasSystemLoss)
    {
        if (hasSystemLoss)
        {
            await FillAsync("databases");
            await FillAsync("routes");
            session.Note("API keys are skipped, because revoked keys would work again. Create lost keys anew.");
        }

        await FillAsync("jobs");
        _report.Orphans = await pages.File.ReadOrphanedSchedulesAsync();
        await FillAsync("schedules");
        var end = Fields;
        end["complete"] = true;
        await pages.SendAsync(end, data: null);
    }

    private Task FillAsync(string kind) => Progress.ShowAsync(session, kind, total: null, report =>
        pages.SendAllAsync(kind, Fields, response => report(_report.Add(kind, response))));

    private void WriteResult(string text)
    {
        var result = _report.ToJson();
        result["losses"] = new JsonArray([.. _losses.Select(static loss => JsonObject.Create(loss))]);
        session.Output.WriteResult(text, Output.ElementOf(result));
    }
}
