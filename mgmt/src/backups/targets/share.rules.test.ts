import { describe, expect, it } from 'vitest'
import {
  credentialsOf,
  explainShare,
  hasExpiredLogin,
  isRejectedLogin,
  lastStatusIn,
  needsKernelLog,
} from './share.rules.ts'
import { SmbBackupLocation } from './target.schema.ts'

const stored = (share: string) => {
  const { data, error } = SmbBackupLocation.safeParse({ type: 'smb', share, user: 'backup' })
  return data?.share ?? error?.issues[0]?.message
}

describe('the address of a share', () => {
  it.each([
    String.raw`\\files.example\VM backups\site`,
    String.raw` "\\files.example\VM backups\site\" `,
    '//files.example/VM backups/site/',
    String.raw`//files.example/VM\040backups/site`,
    'smb://files.example/VM%20backups/site',
    'files.example/VM backups/site',
  ])('is understood as %s', share => expect(stored(share)).toBe('//files.example/VM backups/site'))

  it.each(['//[fd00::5]:4450/backups', '//192.0.2.5/backups$', '//nas/100%'])('stays %s when it is read again', share =>
    expect(stored(share)).toBe(share),
  )

  it.each([
    [String.raw`Z:\backups`, 'a drive of one computer'],
    ['nfs://nas/backups', 'not an SMB share'],
    [String.raw`\\nas`, 'include the name of the share'],
    ['//nas/backups,uid=0', 'cannot be used'],
    ['//nas/backups/../other', 'cannot be used'],
    ['smb://backup@nas/backups', 'without a path or a user'],
  ])('is refused as %s', (share, problem) => expect(stored(share)).toContain(problem))
})

it('gives mount.cifs the domain of a user apart', () => {
  expect(credentialsOf({ user: String.raw`CORP\backup`, password: 'a,b' })).toBe(
    'username=backup\npassword=a,b\ndomain=CORP\n',
  )
  expect(credentialsOf({ user: 'backup@corp.example', password: 'x' })).toBe(
    'username=backup@corp.example\npassword=x\n',
  )
})

it('finds the share whose login has expired, and no other', () => {
  const connection = (number: number, share: string, state: string) =>
    `${number}) ConnectionId: 0x${number}\n\t1) Address: 192.0.2.5 Session Status: 3 ${state}\n\t1) \\\\nas\\${share} Mounts: 1 \n`
  const report = `Servers: \n${connection(1, 'Old', 'password no longer valid')}${connection(2, 'older', '')}`
  expect(['//nas/old/site', '//nas/older'].map(device => hasExpiredLogin(report, device))).toEqual([true, false])
})

describe('error 5 of a mount', () => {
  const error = new Error('mount error(5): Input/output error')
  const outcome = (...statuses: string[]) => {
    const log = statuses.map(each => `CIFS: Status code returned ${each}\nCIFS: VFS: Send error in SessSetup = -5\n`)
    const status = lastStatusIn(log.join(''))
    const { message } = explainShare(error, { server: 'nas', port: undefined, path: ['vms'] }, 'backup', status)
    return [isRejectedLogin(error, status), message]
  }

  it('is the only one that needs the log of the kernel', () =>
    expect([error, 'mount error(13): Permission denied'].map(needsKernelLog)).toEqual([true, false]))

  it.each([
    ['0xc0000224 STATUS_PASSWORD_MUST_CHANGE', 'password must be changed'],
    ['0xc0000418 STATUS_NTLM_BLOCKED', 'blocks NTLM'],
    ['0xc000015b STATUS_LOGON_TYPE_NOT_GRANTED', 'from the network'],
  ])('is a rejected login after %s', (status, advice) =>
    expect(outcome('0xc000006d STATUS_LOGON_FAILURE', status)).toEqual([true, expect.stringContaining(advice)]),
  )

  it('names any other status, and never blames the firewall', () => {
    expect(outcome('0xc00000e5 STATUS_INTERNAL_ERROR')).toEqual([false, expect.stringContaining('INTERNAL_ERROR')])
    expect(outcome()).toEqual([false, expect.stringContaining('nas refused the connection. Check that backup')])
  })
})
