import { expect, it } from 'vitest'
import { exampleOf } from '../../lib/automation/workspace.ts'
import { GUESTS } from '../../lib/paths.ts'
import { until } from '../../lib/wait.ts'
import type { Workstation } from '../../lib/workstation.ts'

export function packerStage(user: Workstation): void {
  it('Packer builds a template, whose clone has its own identity', { timeout: 1_800_000 }, async () => {
    const template = exampleOf('packer', 'template.pkr.hcl')
      // Packer uses KVM wherever /dev/kvm exists, also on a computer where it cannot run a guest.
      .replace('headless', 'accelerator = "tcg"\n$&')
      // Two emulated CPUs boot no faster, and less reliably.
      .replace('--template', '$& --cpus 1 --memory 512M')
    user.write('template.pkr.hcl', template)
    // A lab has no package mirror.
    user.write('setup.sh', '#!/bin/sh -e\ncat /etc/machine-id /etc/ssh/ssh_host_ed25519_key.pub >/root/built\n')
    await user.run(`ln -s ${GUESTS.cloud} debian-13.qcow2; sha512sum debian-13.qcow2 >SHA512SUMS`)
    await user.run(exampleOf('packer', 'Build the template, and clone it'), { CHECKPOINT_DISABLE: '1' })
    expect(await user.run('lqx vm show web-v1 --columns template')).toBe('true')

    const read = (files: string) => user.run(`lqx vm exec web --timeout 120 -- sh -c 'cat ${files}'`)
    const isSetUp = async () => (await read('~admin/.ssh/authorized_keys')).includes('ada')
    await until('cloud-init has set up the clone', isSetUp, { deadlineMs: 900_000, everyMs: 10_000 })
    const identities = await read('/root/built /etc/machine-id /etc/ssh/ssh_host_ed25519_key.pub')
    expect(new Set(identities.split('\n')).size).toBe(4)
    expect(await read('/etc/hostname')).toBe('web')
    expect(await read('/etc/shadow /etc/sudoers.d/90-cloud-init-users')).not.toContain('packer')
    await user.run('lqx vm delete web web-v1 --force --yes')
  })
}
