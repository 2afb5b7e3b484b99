using TimeMachine.Core.Calls;
using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs;
using TimeMachine.Grains.Links;

namespace TimeMachine.Grains.Tests.Links;

public sealed class FrameTests
{
    // 0xE3069283 is the published CRC32C of "123456789".
    private const string Golden = "09000000" + "02" + "839206E3" + "313233343536373839";

    [Fact]
    public void A_frame_has_the_documented_bytes()
    {
        var writer = new ByteWriter();

        Frame.Write(writer, FrameKind.Batch, "123456789"u8);

        Assert.Equal(Golden, Convert.ToHexString(writer.Written));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(7)]
    [InlineData(int.MaxValue)]
    public async Task Frames_are_read_however_the_stream_is_cut(int readBytesMax)
    {
        int[] lengths = [0, 5, 70_000, 1];
        var writer = new ByteWriter();
        Array.ForEach(lengths, length => Frame.Write(writer, FrameKind.Message, new byte[length]));
        using var stream = new CutStream(writer.Written.ToArray(), readBytesMax);
        var (reader, frames) = (new FrameReader(stream), new List<Frame>());

        while (frames.Count < lengths.Length)
        {
            frames.AddRange(await reader.ReadAsync());
        }

        Assert.Equal(lengths, frames.Select(static frame => frame.Body.Length));
        await Assert.ThrowsAsync<EndOfStreamException>(async () => await reader.ReadAsync());
    }

    [Theory]
    [InlineData("01004000" + "02" + "00000000")]
    [InlineData("FFFFFFFF" + "02" + "00000000")]
    [InlineData("00000000" + "06" + "00000000")]
    [InlineData("09000000" + "02" + "839206E3" + "313233343536373838")]
    public async Task A_frame_that_is_too_long_unknown_or_damaged_is_refused(string bytes)
    {
        using var stream = new MemoryStream(Convert.FromHexString(bytes));

        await Assert.ThrowsAsync<InvalidDataException>(async () => await new FrameReader(stream).ReadAsync());
    }

    [Fact]
    public void A_call_begins_with_its_id_and_group()
    {
        var (writer, key) = (new ByteWriter(), JobKey.Of("shop", "carts", "7"));
        var read = new GetJob { Key = key };

        CallFrames.WriteCall(writer, new CallId(1, 300), new GroupId(5), read);
        var (id, group, call) = CallFrames.ReadCall(writer.Written.ToArray(), FeatureLevel.Newest);

        Assert.StartsWith("0100000000000000" + "AC02" + "05", Convert.ToHexString(writer.Written));
        Assert.Equal((new CallId(1, 300), 5, read), (id, group.Value, call as GetJob));
    }

    [Fact]
    public void A_reply_that_is_cut_short_leaves_the_outcome_unknown()
    {
        var writer = new ByteWriter();
        CallFrames.WriteReply(writer, new CallId(1, 2), new(new JobAnswer(ErrorCode.NotLeader), new NodeId(3)));
        var bytes = writer.Written.ToArray();

        var (id, (answer, leader)) = CallFrames.ReadReply(bytes);
        var cut = Enumerable.Range(0, bytes.Length).Select(end => CallFrames.ReadReply(bytes[..end]).Reply.Answer.Code);

        Assert.Equal((new CallId(1, 2), 3, ErrorCode.NotLeader), (id, leader.Value, answer.Code));
        Assert.Equal([ErrorCode.OutcomeUnknown], cut.Distinct());
    }

    private sealed class CutStream(byte[] bytes, int readBytesMax) : MemoryStream(bytes)
    {
        public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
            base.ReadAsync(buffer[..Math.Min(buffer.Length, readBytesMax)], cancellationToken);
    }
}
