import { Duplex } from 'node:stream'
import { crc32 } from 'node:zlib'
import { ApiError } from '../../mgmt/src/core/api/errors.ts'
import { openChannel } from '../../mgmt/src/disaster-recovery/replication/engine/channel.ts'
import type { DiskAccess } from '../../mgmt/src/disaster-recovery/replication/engine/disks.ts'
import { diskInMemory } from '../../mgmt/src/disaster-recovery/replication/engine/engine.driver.sim.ts'
import {
  damaged,
  dataFrame,
  dataIn,
  FRAME,
  type Frame,
  frameEncoder,
  frameOf,
  jsonFrame,
} from '../../mgmt/src/disaster-recovery/replication/engine/frames.ts'
import { openingFrames, parseLog } from '../../mgmt/src/disaster-recovery/replication/engine/log-file.ts'
import { receive } from '../../mgmt/src/disaster-recovery/replication/engine/receive.ts'
import { send } from '../../mgmt/src/disaster-recovery/replication/engine/send.ts'
import type { Random } from '../../mgmt/src/testing/simulation/random.ts'
import { accepts, type Target } from './target.ts'

/** The parsers of replication: what a source sends, what a target responds, and logs. */

const { signal } = new AbortController()
const DISK = { name: 'a', volumeId: 'a', sizeBytes: 8192 }
const COMMIT = { checkpoint: 'c', capturedAt: '', disks: [DISK] }
const CHANGES = [
  dataFrame(0, 0, Buffer.alloc(1024, 'a block of a disk')),
  frameOf(FRAME.zeros, { offset: 1024, length: 512 }),
  frameOf(FRAME.data, { offset: 7680, length: 512, payload: Buffer.alloc(512, 1) }),
  frameOf(FRAME.end),
]
const encoded = (...frames: Frame[]) => Buffer.concat(frames.map(frameEncoder()))

/** The frames of an input. Most get correct checksums, as from a faulty peer, or no change would get past those. */
function framesIn(input: Buffer, random: Random): Buffer[] {
  if (input.length > 0 && random.oneIn(10)) return [input]
  const frames: Buffer[] = []
  for (let rest = Buffer.from(input), checksum = 0; rest.length >= 24;) {
    const frame = rest.subarray(0, 24 + rest.readUInt32BE(16))
    checksum = crc32(Buffer.concat([frame.subarray(0, 20), frame.subarray(24)]), checksum)
    frame.writeUInt32BE(checksum, 20)
    frames.push(frame)
    rest = rest.subarray(frame.length)
  }
  return frames
}

/** A peer that sends a frame in each turn of the event loop, and then hangs up. */
const peerSending = (frames: Buffer[]) =>
  new Duplex({
    read() {
      setImmediate(() => this.push(frames.shift() ?? null))
    },
    write: (_bytes, _encoding, done) => done(),
  })

async function checkedWrite(offset: number, data: Buffer | undefined): Promise<void> {
  if (offset + (data?.length ?? 0) > DISK.sizeBytes) throw new Error(`a write beyond the disk, at ${offset}`)
}
const newDisk = () => ({ ...diskInMemory(Buffer.alloc(4096, 2), DISK.sizeBytes), write: checkedWrite })
const access: DiskAccess = {
  openSource: async () => newDisk(),
  openVolume: async () => ({ disk: newDisk(), release: async () => {} }),
  poolsOf: async () => [],
}
const newReplica: Parameters<typeof receive>[2] = {
  state: () => ({
    commit: null,
    queuedLogs: 0,
    queuedBytes: 0,
    isApplyDue: false,
    isAhead: false,
    isSealed: false,
    volumeIds: [],
  }),
  requireRoomFor: async () => {},
  apply: async () => ({ commit: null, note: undefined }),
  commit: (_base, _request, _signal, fill) => fill(async () => {}),
}
const OFFER = jsonFrame(FRAME.offer, { checkpoint: 'c', base: null, disks: [{ ...DISK, isTracked: false }] })
const PLAN = jsonFrame(FRAME.plan, { compared: ['a'] })
const LISTING_PLAN = jsonFrame(FRAME.plan, { compared: ['a'], listsWindows: true })
const RESPONSES = [jsonFrame(FRAME.hashes, ['h'.repeat(44)]), frameOf(FRAME.committed)]

export const replicationTargets: Record<string, Target> = {
  'replica-stream': {
    kind: 'binary',
    samples: [
      encoded(OFFER, frameOf(FRAME.wantHashes, { length: DISK.sizeBytes }), ...CHANGES),
      encoded(OFFER, frameOf(FRAME.wantWindows), frameOf(FRAME.wantHashes, { length: DISK.sizeBytes }), ...CHANGES),
    ],
    async parse(input, random) {
      using channel = openChannel(peerSending(framesIn(input, random)), signal, 'source')
      return await accepts(ApiError, () => receive(channel, access, newReplica, { ...COMMIT, replicaId: 'r' }, signal))
    },
  },
  'replica-responses': {
    kind: 'binary',
    samples: [encoded(PLAN, ...RESPONSES), encoded(LISTING_PLAN, jsonFrame(FRAME.windows, [0]), ...RESPONSES)],
    async parse(input, random) {
      using channel = openChannel(peerSending(framesIn(input, random)), signal, 'target')
      const request = { checkpoint: 'c', base: null, sources: [{ ...DISK, socket: '', exportName: '' }] }
      return await accepts(ApiError, () => send(channel, access, request, { signal, verify: async () => {} }))
    },
  },
  'replica-log': {
    kind: 'binary',
    samples: [encoded(...openingFrames({ sequence: 1, hasNote: true, commit: COMMIT }, 'settings'), ...CHANGES)],
    parse(input, random) {
      const frames = framesIn(input, random)
      const more = async () => frames.shift() ?? Promise.reject(damaged('a log is truncated'))
      return accepts(ApiError, () => parseLog(more, (_disk, change) => void dataIn(change)))
    },
  },
}
