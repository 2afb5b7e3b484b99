namespace TimeMachine.Architecture.Tests;

public sealed class StructureTests
{
    private static IEnumerable<SourceFile> Product => SourceFile.All.Where(static file => !file.IsUnder("tests"));

    [Fact]
    public void No_class_is_too_long_across_its_files() => ShouldBeNone(StructureRules.LongClasses(Product));

    [Fact]
    public void No_folder_has_too_many_files() => ShouldBeNone(StructureRules.FullFolders(Product));

    [Fact]
    public void The_folders_of_Grains_have_no_cycle() => ShouldBeNone(StructureRules.Cycles("Grains", Product));

    [Fact]
    public void The_folders_of_Api_have_no_cycle() => ShouldBeNone(StructureRules.Cycles("Api", Product));

    [Fact]
    public void A_class_that_is_cut_into_short_files_is_found()
    {
        var part = $"partial class A {{{new string('\n', StructureRules.ClassLinesMax / 2)}}}";

        var findings = StructureRules.LongClasses([File("X/A.cs", part), File("X/A.B.cs", part), File("Y/A.cs", part)]);

        Assert.Equal(["X: A has 502 lines"], findings);
    }

    [Fact]
    public void A_full_folder_is_found()
    {
        var files = Enumerable.Range(0, StructureRules.FolderFilesMax + 1).Select(i => File($"X/A{i}.cs", ""));

        Assert.Equal(["X has 26 files"], StructureRules.FullFolders(files));
    }

    [Fact]
    public void A_cycle_through_imports_and_qualified_names_is_found()
    {
        SourceFile[] files =
        [
            File("Grains/A/First.cs", "using TimeMachine.Grains.B; class First { }"),
            File("Grains/B/Second.cs", "using Alias = TimeMachine.Grains.C.Third; class Second { }"),
            File("Grains/C/Third.cs", "class Third { A.First first; }"),
            File("Grains/D/Fourth.cs", "using TimeMachine.Grains.A; class Fourth { }"),
        ];

        Assert.Equal(["A uses B", "B uses C", "C uses A"], StructureRules.Cycles("Grains", files));
    }

    [Fact]
    public void A_cycle_in_Api_is_found_and_folders_of_other_projects_make_none()
    {
        SourceFile[] files =
        [
            File("Api/A/Inner/First.cs", "using TimeMachine.Api.B; using TimeMachine.Grains.C; class First { }"),
            File("Api/B/Second.cs", "using TimeMachine.Api.A.Inner; class Second { }"),
            File("Api/C/Third.cs", "using TimeMachine.Api.A.Inner; class Third { }"),
            File("Grains/A/Fourth.cs", "using TimeMachine.Grains.C; class Fourth { }"),
        ];

        Assert.Equal(["A uses B", "B uses A"], StructureRules.Cycles("Api", files));
    }

    private static SourceFile File(string path, string text) => SourceFile.Parse(path, text);

    private static void ShouldBeNone(IEnumerable<string> findings) =>
        Assert.True(!findings.Any(), string.Join('\n', findings));
}
