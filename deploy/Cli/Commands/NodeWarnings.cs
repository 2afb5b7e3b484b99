using System.Text.Json.Nodes;

namespace TimeMachine.Cli.Commands;

/// <summary>Prints the warnings of a command's responses to the standard error, each text once.</summary>
internal sealed class NodeWarnings(Session session)
{
    private const string FieldName = "warning";

    /// <summary>An import can get a warning for each job. Further texts are not printed.</summary>
    private const int TextsMax = 100;

    private readonly HashSet<string> _printed = [];

    /// <summary>Sends a change, and prints its response and its warning.</summary>
    public async Task<int> ShowAsync(RestRequest request)
    {
        Show(await session.SendAsync(request));
        return ExitStatus.Done;
    }

    /// <summary>Prints a response and its warning. The warning is a field too, except in a table.</summary>
    public void Show(JsonElement response)
    {
        var fields = JsonObject.Create(response)!;
        var isChanged = session.Output.IsTable && fields.Remove(FieldName);
        session.Output.WriteObject(isChanged ? Output.ElementOf(fields) : response);
        Note(response);
    }

    public void Note(JsonElement response) => Note(Cells.Find(response, FieldName)?.GetString());

    public void Note(string? warning)
    {
        if (warning is not null && _printed.Count < TextsMax && _printed.Add(warning))
        {
            session.Note($"Warning: {warning}");
        }
    }
}
