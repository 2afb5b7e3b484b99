using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs.Losses;

namespace TimeMachine.Core.SystemGroup;

/// <content>Remembers when routes and databases may have been lost. The row needs <see cref="FeatureLevel.Doubts"/>.
/// </content>
public sealed partial class SystemStateMachine
{
    internal LossList Losses { get => Routes.Losses; private set => Routes.Losses = value; }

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
