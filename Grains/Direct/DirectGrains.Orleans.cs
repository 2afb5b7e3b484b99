namespace TimeMachine.Grains.Direct;

/// <content>The members of Orleans' interface that no node calls.</content>
internal sealed partial class DirectGrains
{
    T IGrainFactory.GetGrain<T>(Guid primaryKey, string? grainClassNamePrefix) => throw Unsupported();

    T IGrainFactory.GetGrain<T>(Guid primaryKey, string keyExtension, string? prefix) => throw Unsupported();

    T IGrainFactory.GetGrain<T>(long primaryKey, string keyExtension, string? prefix) => throw Unsupported();

    T IGrainFactory.GetGrain<T>(GrainId grainId) => throw Unsupported();

    IGrain IGrainFactory.GetGrain(Type type, Guid key) => throw Unsupported();

    IGrain IGrainFactory.GetGrain(Type type, Guid key, string keyExtension) => throw Unsupported();

    IGrain IGrainFactory.GetGrain(Type type, long key, string keyExtension) => throw Unsupported();

    IAddressable IGrainFactory.GetGrain(GrainId grainId) => throw Unsupported();

    IAddressable IGrainFactory.GetGrain(GrainId grainId, GrainInterfaceType interfaceType) => throw Unsupported();

    IAddressable IGrainFactory.GetGrain(Type type, IdSpan key) => throw Unsupported();

    IAddressable IGrainFactory.GetGrain(Type type, IdSpan key, string grainClassNamePrefix) => throw Unsupported();

    T IGrainFactory.CreateObjectReference<T>(IGrainObserver obj) => throw Unsupported();

    void IGrainFactory.DeleteObjectReference<T>(IGrainObserver obj) => throw Unsupported();
}
