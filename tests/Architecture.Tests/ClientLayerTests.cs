using Microsoft.CodeAnalysis.CSharp;

namespace TimeMachine.Architecture.Tests;

public sealed class ClientLayerTests
{
    private const string Rest = "partial class Client { public void Send() { } }";
    private const string Workers = """
        partial class Client { public void Pull() { } }
        class Worker { public const int Slots = 1; }
        class PulledAttribute : Attribute;
        static class Leases { public static void Extend(this Client client, object json) { } }
        """;

    private static readonly Lazy<CSharpCompilation> Real = new(() => ClientLayers.Compile(
        SourceFile.All.Where(file => file.IsUnder(ClientLayers.Folder)).Select(file => (file.Path, file.Text))));

    [Fact]
    public void The_client_compiles_in_memory_so_that_every_type_is_known()
    {
        var found = Real.Value.GetDeclarationDiagnostics(TestContext.Current.CancellationToken);

        Assert.Empty(found.Where(diagnostic => diagnostic.Id is "CS0234" or "CS0246"));
    }

    [Fact]
    public void Each_layer_of_the_client_uses_only_those_below_it()
    {
        var findings = ClientLayers.Findings(Real.Value).ToList();

        Assert.True(findings.Count == 0, string.Join('\n', findings));
    }

    [Theory]
    [InlineData("class A { Worker B; }", "Worker")]
    [InlineData("[Pulled] class A;", "PulledAttribute")]
    [InlineData("class A { void B(Client client) => client.Pull(); }", "Pull")]
    [InlineData("class A { void B(Client client) => client.Extend(Generated.Json); }", "Extend")]
    public void A_use_of_a_higher_layer_is_found_however_it_is_written(string text, string name) =>
        Assert.Equal([$"{ClientLayers.Folder}/Rest/A.cs: Rest uses {name} of Workers"], Findings("Rest/A.cs", text));

    [Theory]
    [InlineData("Rest/A.cs", "class A { void B(Client client) => client.Send(); }")]
    [InlineData("Workers/A.cs", "class A { int B = Worker.Slots; void C(Client client) => client.Send(); }")]
    public void A_use_of_the_same_or_a_lower_layer_is_not_found(string path, string text) =>
        Assert.Empty(Findings(path, text));

    [Fact]
    public void A_file_must_be_in_a_layer() => Assert.Equal(
        [$"{ClientLayers.Folder}/Novelty/A.cs: the file is in no layer"], Findings("Novelty/A.cs", "class A;"));

    private static IEnumerable<string> Findings(string path, string text)
    {
        (string Path, string Text)[] files = [("Rest/Client.cs", Rest), ("Workers/Worker.cs", Workers), (path, text)];
        var placed = files.Select(file => ($"{ClientLayers.Folder}/{file.Path}", file.Text));
        return ClientLayers.Findings(ClientLayers.Compile(placed));
    }
}
