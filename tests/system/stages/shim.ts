import { describe, expect, it } from 'vitest'
import type { HostSecurity } from '../../../mgmt/src/host/security/security.schema.ts'
import { until } from '../../lib/wait.ts'
import { hostPath } from '../changes.ts'
import { HOST_NAME, PASSWORD, type StageContext, TASK_MS } from '../context.ts'
import { rebooted, requestReboot } from '../host-reboot.ts'
import { onEsp } from '../installed-host.ts'

/** The running kernel is on trial as after an update, and a copy with one changed byte boots first. */
const STAGE_KERNELS = `cd EFI/Linux
own=$(basename limiquantix_*.efi .efi)
cp $own.efi limiquantix_9+1.efi
printf X | dd of=limiquantix_9+1.efi bs=1 seek=1000000 conv=notrunc status=none
mv $own.efi $own+3.efi
bootctl --quiet --esp-path=/efi set-oneshot limiquantix_9.efi
echo $own`
/** What a version without shim leaves on the ESP. */
const OVERWRITE_DEFAULT_PATH = 'cp EFI/systemd/systemd-bootx64.efi EFI/BOOT/BOOTX64.EFI'

const expectVerified = async (context: StageContext) =>
  expect(await context.api.get<HostSecurity>(`${await hostPath(context)}/security`)).toMatchObject({
    secureBoot: 'on',
    system: { state: 'verified', shim: 'enrolled', enrolled: false },
    tpmBinding: 'working',
  })

/** A host with factory Secure Boot, disks that its TPM unlocks, and an option ROM in slot 9. */
export function shimStage(context: StageContext): void {
  describe('through shim', () => {
    it('is verified and locked down, and its TPM unlocks the disks', async () => {
      await expectVerified(context)
      expect(await context.run('cat /sys/kernel/security/lockdown')).toContain('[integrity]')
    })

    it('refuses own keys, because an option ROM would stop running', async () => {
      const path = `${await hostPath(context)}/security/actions/enrol-keys`
      expect(await context.api.call('POST', path, { body: { confirmName: HOST_NAME } })).toMatchObject({
        status: 409,
        body: { message: expect.stringContaining('PciRoot(0x0)/Pci(0x9,0x0)') },
      })
    })
  })
}

export function shimRollbackStage(context: StageContext): void {
  describe('with a kernel on trial', () => {
    it('falls back from a modified kernel, confirms the signed one, and still unlocks its disks', async () => {
      const own = await context.run(onEsp(`${OVERWRITE_DEFAULT_PATH}; ${STAGE_KERNELS}`), TASK_MS)
      await rebooted(context, await requestReboot(context))
      await context.api.login(PASSWORD)
      await until('the boot is confirmed', () => context.run('systemctl is-active systemd-bless-boot'), {
        deadlineMs: 300_000,
        everyMs: 5_000,
      })
      await expectVerified(context)
      expect(await context.run(onEsp('echo EFI/Linux/*'))).toBe(`EFI/Linux/${own}.efi EFI/Linux/limiquantix_9+0-1.efi`)
      await context.run(onEsp('cmp EFI/BOOT/BOOTX64.EFI /usr/lib/shim/shimx64.efi.signed; rm EFI/Linux/*+0-1.efi'))
    }, 1_200_000)
  })
}
