namespace Orleans;

/// <summary>Returns the grains. <c>DirectGrains</c> implements it.</summary>
public interface IGrainFactory
{
    public T GetGrain<T>(string primaryKey, string? grainClassNamePrefix = null)
        where T : IGrainWithStringKey;

    public T GetGrain<T>(long primaryKey, string? grainClassNamePrefix = null)
        where T : IGrainWithIntegerKey;
}

/// <summary>Marks a grain.</summary>
public interface IGrain;

/// <summary>Marks a grain whose key is a text.</summary>
public interface IGrainWithStringKey : IGrain;

/// <summary>Marks a grain whose key is a number.</summary>
public interface IGrainWithIntegerKey : IGrain;
