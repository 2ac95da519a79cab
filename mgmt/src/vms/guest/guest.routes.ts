import { z } from 'zod'
import { ApiError } from '../../core/api/errors.ts'
import type { Routes } from '../../core/api/http.ts'
import { operationsOf } from '../../core/api/operations.ts'
import { BYTES } from '../../core/api/stream-body.ts'
import { auditAsFailed } from '../../core/http/audit-hook.ts'
import { GUEST_LIMITS, StillRunning } from './guest.rules.ts'
import {
  Guest,
  GuestCommand,
  GuestDisk,
  GuestFileQuery,
  GuestFreeze,
  GuestOutput,
  GuestPasswordChange,
  GuestSshKeys,
} from './guest.schema.ts'
import type { GuestService } from './guest.service.ts'

const Bytes = z.unknown().meta({ type: 'string', format: 'binary' })

/** Files are sent unchanged and held in memory: these routes accept no other type, and limit the size. */
const uploadRoute =
  (guests: GuestService): Routes =>
  api => {
    const { route } = operationsOf(api, 'guests')

    api.removeAllContentTypeParsers()
    api.addContentTypeParser(BYTES, { parseAs: 'buffer' }, (_request, body, done) => done(null, body))
    route('PUT /vms/:id/guest/file', {
      operationId: 'writeGuestFile',
      summary: 'Write a file of up to 16 MiB in the guest',
      query: GuestFileQuery,
      consumes: [BYTES],
      body: Bytes,
      permission: 'vms:write',
      sites: 'open',
      members: 'resource',
      audit: 'vm.guest.write-file',
      bodyLimit: GUEST_LIMITS.fileBytes,
      run: async ({ id, query, body }) => {
        if (!Buffer.isBuffer(body)) throw new ApiError('unsupported_media_type', `Send the file as ${BYTES}.`)
        await guests.writeFile(id, query.path, body)
      },
    })
  }

/** `/vms/{id}/guest`: the system inside a VM. Changes are made as its root. */
export function guestRoutes(guests: GuestService): Routes {
  return async api => {
    const { route, task } = operationsOf(api, 'guests')

    route('GET /vms/:id/guest', {
      operationId: 'getGuest',
      summary: 'Get guest information from the guest agent',
      response: Guest,
      permission: 'vms:read',
      sites: 'open',
      members: 'resource',
      run: ({ id }) => guests.info(id),
    })

    route('POST /vms/:id/guest/actions/run', {
      operationId: 'runGuestCommand',
      summary: 'Run a command in the guest and get its output',
      body: GuestCommand,
      response: GuestOutput,
      // Its output may contain secrets, and is not stored.
      permission: 'vms:write',
      sites: 'open',
      members: 'resource',
      audit: 'vm.guest.run',
      idempotent: false,
      run: ({ id, body, request }) =>
        guests.run(id, body).catch(error => {
          if (error instanceof StillRunning) auditAsFailed(request)
          throw error
        }),
    })

    route('POST /vms/:id/guest/actions/set-password', {
      operationId: 'setGuestPassword',
      summary: 'Set the password of a user in the guest',
      body: GuestPasswordChange,
      permission: 'vms:write',
      sites: 'open',
      members: 'resource',
      audit: 'vm.guest.set-password',
      idempotent: false,
      run: ({ id, body }) => guests.setPassword(id, body.user, body.password),
    })

    route('POST /vms/:id/guest/actions/add-ssh-keys', {
      operationId: 'addGuestSshKeys',
      summary: 'Add SSH keys for a user in the guest',
      body: GuestSshKeys,
      permission: 'vms:write',
      sites: 'open',
      members: 'resource',
      audit: 'vm.guest.add-ssh-keys',
      run: ({ id, body }) => guests.addSshKeys(id, body.user, body.sshKeys),
    })

    route('POST /vms/:id/guest/actions/set-time', {
      operationId: 'setGuestTime',
      summary: 'Synchronise the guest clock with the host',
      permission: 'vms:write',
      sites: 'open',
      members: 'resource',
      audit: 'vm.guest.set-time',
      run: ({ id }) => guests.setTime(id),
    })

    task('POST /vms/:id/guest/actions/extend-file-system', {
      operationId: 'extendGuestFileSystem',
      summary: 'Extend the partition, logical volume and file system on a disk that has grown',
      body: GuestDisk,
      permission: 'vms:write',
      sites: 'open',
      members: 'resource',
      audit: 'vm.guest.extend-file-system',
      about: 'id',
      run: ({ id, body, by }) => guests.extendFileSystem(id, body.diskId, by),
    })

    route('POST /vms/:id/guest/actions/repeat-first-boot', {
      operationId: 'repeatGuestFirstBoot',
      summary: 'Apply all cloud-init settings again at the next start, which overwrites files and passwords',
      permission: 'vms:write',
      sites: 'open',
      members: 'resource',
      audit: 'vm.guest.repeat-first-boot',
      run: ({ id }) => guests.repeatFirstBoot(id),
    })

    route('POST /vms/:id/guest/actions/freeze', {
      operationId: 'freezeGuest',
      summary: 'Freeze all guest file systems for a limited time',
      body: GuestFreeze,
      permission: 'vms:write',
      sites: 'open',
      members: 'resource',
      audit: 'vm.guest.freeze',
      run: ({ id, body }) => guests.freeze(id, body.seconds),
    })

    route('POST /vms/:id/guest/actions/thaw', {
      operationId: 'thawGuest',
      summary: 'Thaw frozen file systems',
      permission: 'vms:write',
      sites: 'open',
      members: 'resource',
      audit: 'vm.guest.thaw',
      run: ({ id }) => guests.thaw(id),
    })

    route('GET /vms/:id/guest/file', {
      operationId: 'readGuestFile',
      summary: 'Read a file of up to 16 MiB from the guest',
      query: GuestFileQuery,
      produces: [BYTES],
      sets: ['Content-Disposition'],
      permission: 'vms:write',
      sites: 'open',
      members: 'resource',
      audit: 'vm.guest.read-file',
      run: async ({ id, query, reply }) => {
        const content = await guests.readFile(id, query.path)
        return reply.type(BYTES).header('content-disposition', 'attachment').send(content)
      },
    })

    await api.register(async scope => void uploadRoute(guests)(scope))
  }
}
