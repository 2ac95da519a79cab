import { mkdtempDisposable } from 'node:fs/promises'
import { connect, type Socket } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { ApiError } from '../../core/api/errors.ts'
import { joinStreams } from '../../core/lib/join-streams.ts'
import { paced } from '../../core/lib/pace.ts'
import { copyToExport } from '../../system/disks/qemu-img.layers.ts'
import { failedToWrite, ranOutOfSpace } from '../../system/disks/qemu-img.ts'
import { sync } from '../../system/files/files.ts'
import { listenOn } from '../../system/libvirt/unix-sockets.ts'
import { joinRelay, offerRelay, withoutRelay } from '../../system/network/relay.ts'
import type { LinkDriver } from './link.driver.ts'
import { interrupted } from './transfer.rules.ts'

const copy: LinkDriver['copy'] = (layer, socket, { limit, ...options }) =>
  copyToExport(layer, socket, { ...options, readLimit: limit }).catch(cause => {
    throw ranOutOfSpace(cause) ? new ApiError('no_space', 'The pool is full. Free up space in it.', { cause }) : cause
  })

/** qemu-img reads, qemu-nbd writes, and between hosts a relay connects them (ADR 205). */
export const nbdLink: LinkDriver = {
  copy,

  async send(layer, open, { limit, ...options }) {
    // The limit is for what is sent: qemu-img also reads the empty blocks of a raw volume.
    const lead = async (socket: Socket) => {
      const failure = await joinRelay(await open(true), socket, limit).catch((error: Error) => error)
      if (failure === undefined) return
      joinStreams(socket, await open(false), limit && paced(limit.pace))
      options.log(withoutRelay(failure))
    }
    await using directory = await mkdtempDisposable(join(tmpdir(), 'limiquantix-link-'))
    const path = join(directory.path, 'socket')
    // A relay takes the connection over, and must get its first bytes too.
    const server = await listenOn(path, socket => void lead(socket).catch(() => socket.destroy()), {
      pauseOnConnect: true,
    })
    try {
      await copy(layer, path, options)
    } catch (error) {
      throw failedToWrite(error) ? interrupted(error) : error
    } finally {
      server.close()
    }
  },

  async receive(stream, socket, isRelayed) {
    if (isRelayed) await offerRelay(stream, socket)
    else joinStreams(stream, connect(socket))
  },

  sync: ({ path }) => sync(path),
}
