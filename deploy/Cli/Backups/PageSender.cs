using System.Text.Json.Nodes;

namespace TimeMachine.Cli.Backups;

/// <summary>Sends the pages of a backup to one operation of a cluster.</summary>
internal sealed class PageSender(Session session, TimeMachineClient client, BackupFile file, string path)
{
    private const int PagesAtOnce = 4;

    /// <summary>A node takes a higher offset only with the statement that the backup was verified.</summary>
    private const long UnverifiedOffsetMax = 1L << 36;

    /// <summary>How often a page is sent while its outcome stays unknown.</summary>
    private const int CallsMax = 4;

    public BackupFile File => file;

    /// <summary>Sends all pages of a kind, several at a time.</summary>
    /// <param name="kind">The kind of the pages.</param>
    /// <param name="fields">The other fields of each request.</param>
    /// <param name="onResponse">Gets each response, from any thread.</param>
    public Task SendAllAsync(string kind, JsonObject fields, Action<JsonElement> onResponse) => Parallel.ForEachAsync(
        file.PagesToRestoreAsync(kind),
        new ParallelOptions { MaxDegreeOfParallelism = PagesAtOnce, CancellationToken = session.Token },
        async (data, _) => onResponse(await SendAsync(fields, data)));

    /// <summary>The client stops repeating a change when the cluster may forget its idempotency key, after 45 s. A page
    /// needs no key, so it is sent again.</summary>
    public async Task<JsonElement> SendAsync(JsonObject fields, string? data)
    {
        var page = fields.DeepClone();
        page["data"] = data;
        page["offset"] = file.Offset;
        if (file.Offset > UnverifiedOffsetMax)
        {
            page["offset_verified"] = true;
        }

        var request = new RestRequest(HttpMethod.Post, path, page.ToJsonString());
        var begun = TimeProvider.System.GetTimestamp();
        for (var callCount = 1; ; callCount++)
        {
            try
            {
                return await session.SendAsync(request with { ExtraTime = BackupRun.PageTime }, client);
            }
            catch (TimeMachineException failure) when (failure.Error is { MayHaveTakenEffect: true, IsTransient: true }
                && callCount < CallsMax && TimeProvider.System.GetElapsedTime(begun) < session.Patience)
            {
                session.Note($"{failure.Message} The page is sent again.");
            }
            catch (TimeMachineException refusal) when (refusal.Code is "E050" or "E051" or "E052")
            {
                throw new InvalidDataException(
                    $"{refusal.Message}\nThe restore is incomplete. Raise the limit or add --ignore-limits, and "
                        + "repeat it.",
                    refusal);
            }
        }
    }
}
