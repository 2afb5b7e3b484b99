using System.Net;
using System.Runtime.CompilerServices;
using System.Text.Json.Serialization.Metadata;

namespace TimeMachine.Client;

/// <summary>Sends requests and deserializes their responses.</summary>
internal static class RestReads
{
    /// <summary>Many callers stop after a few items, so the first page is short.</summary>
    private const int FirstPageItems = 50;

    private const int PageGrowth = 5;
    private const int PageItemsMax = 1_000;

    public static async Task<T> ReadAsync<T>(
        this TimeMachineClient client, RestRequest request, JsonTypeInfo<T> type, CancellationToken token) =>
        (await client.SendAsync(request, token).ConfigureAwait(false)).Read(type);

    /// <summary>Returns null if the call fails with the given code.</summary>
    public static async Task<T?> OrNullAsync<T>(string code, Func<Task<T>> call)
        where T : class
    {
        try
        {
            return await call().ConfigureAwait(false);
        }
        catch (TimeMachineException refusal) when (refusal.Code == code)
        {
            return null;
        }
    }

    /// <summary>Returns null if the API key may not make the call.</summary>
    public static async Task<T?> IfAllowedAsync<T>(Func<Task<T>> call)
        where T : class?
    {
        try
        {
            return await call().ConfigureAwait(false);
        }
        catch (TimeMachineException refusal) when (refusal.Error.Status == (int)HttpStatusCode.Forbidden)
        {
            return null;
        }
    }

    /// <summary>Reads the pages of a list as the caller proceeds. An empty page need not be the last one.</summary>
    public static async IAsyncEnumerable<TItem> ReadPagesAsync<TPage, TItem>(
        this TimeMachineClient client,
        string target,
        JsonTypeInfo<TPage> type,
        Func<TPage, (IReadOnlyList<TItem> Items, string? Cursor)> partsOf,
        [EnumeratorCancellation] CancellationToken token)
    {
        var start = target + (target.Contains('?') ? '&' : '?');
        var after = "";
        for (var limit = FirstPageItems; after is not null; limit = Math.Min(PageGrowth * limit, PageItemsMax))
        {
            var request = new RestRequest(HttpMethod.Get, $"{start}limit={limit}{after}");
            var page = await client.ReadAsync(request, type, token).ConfigureAwait(false);
            var (items, cursor) = partsOf(page);
            foreach (var item in items)
            {
                yield return item;
            }

            after = cursor is null ? null : $"&cursor={Uri.EscapeDataString(cursor)}";
        }
    }
}
