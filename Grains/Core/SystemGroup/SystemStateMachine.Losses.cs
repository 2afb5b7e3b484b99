using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs.Losses;

namespace TimeMachine.Core.SystemGroup;

/// <content>Remembers when routes and databases may have been lost.</content>
public sealed partial class SystemStateMachine
{
    internal LossList Losses { get => Routes.Losses; private set => Routes.Losses = value; }

    /// <summary>Returns whether the rules of a level record losses. It is a rule of the replay, so it does not follow
    /// <see cref="FeatureLevel.Floor"/>.</summary>
    internal static bool RecordsLosses(FeatureLevel level) => level.Value >= 6;

    internal void RecordLoss(UnixMs time) => Put(Losses.With(time, [KeyRange.All]));

    internal void Put(LossList losses)
    {
        Losses = losses;
        _rows.Value.Clear();
        losses.Write(_rows.Value);
        _rows.Put([SystemRows.LossSpace]);
    }

    private void LoadLosses()
    {
        foreach (var row in _rows.Load(SystemRows.LossSpace))
        {
            var reader = new ByteReader(row.Value.Span);
            Losses = LossList.Read(ref reader);
            Invariant.Require(reader.AtEnd);
        }
    }
}
