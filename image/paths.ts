import { join, relative, resolve } from 'node:path'
import { fileURLToPath } from 'node:url'

/** The repository's root, absolute. */
export const ROOT = fileURLToPath(new URL('..', import.meta.url))

/** Outputs of the build, and the directory of the machine of `make run`. */
export const IMAGE = join(ROOT, 'build/image/limiquantix.raw')
export const IMAGE_KERNEL = join(ROOT, 'build/image/limiquantix.vmlinuz')
export const IMAGE_UKI = join(ROOT, 'build/image/limiquantix.efi')
/** The stub for add-ons that contain kernel parameters. */
export const IMAGE_ADDON_STUB = join(ROOT, 'build/image/limiquantix.addon.stub')
/** Debian's shim, its key manager, and the certificate to enrol there. */
export const IMAGE_SHIM = join(ROOT, 'build/image/limiquantix.shim')
export const IMAGE_MOK_MANAGER = join(ROOT, 'build/image/limiquantix.mok-manager')
export const IMAGE_MOK = join(ROOT, 'build/image/limiquantix.cer')
export const IMAGE_STAMP = join(ROOT, 'build/image/stamp')
/** What `make release` writes, and `make clean` keeps. */
export const DIST = join(ROOT, 'dist')
/** The key that signs updates, and the one that the image verifies them with. */
export const UPDATE_KEY = join(ROOT, 'keys/update.key')
export const UPDATE_PUBLIC_KEY = join(ROOT, 'keys/update.pub')
/** The pair that can replace it, and the public keys that hosts must no longer trust. */
export const SPARE_KEY = join(ROOT, 'keys/spare.key')
export const SPARE_PUBLIC_KEY = join(ROOT, 'keys/spare.pub')
export const WITHDRAWN_KEYS = join(ROOT, 'keys/withdrawn.pub')
/** The key that signs boot loader and kernel images, and the certificate that firmware has to trust for them. */
export const SECURE_BOOT_KEY = join(ROOT, 'keys/secure-boot.key')
export const SECURE_BOOT_CERTIFICATE = join(ROOT, 'keys/secure-boot.crt')
/** Exists while the keys are those that a build has made for itself, which nobody has decided to keep. */
export const BUILD_KEYS_MARK = join(ROOT, 'keys/made-by-a-build')
export const KVM_CACHE = join(ROOT, 'build/kvm-probe')
/** QEMU for machines that have to be emulated. */
export const EMULATOR = join(ROOT, 'scripts/emulator.sh')
/** Keymaps of the console, one for each keyboard layout. */
export const KEYMAPS = join(ROOT, 'build/keymaps')
export const RUN_DIR = resolve(ROOT, process.env.LQX_RUN_DIR || 'build/run')
/** The data of `make run` is one of these two. */
export const RUN_DISK = join(RUN_DIR, 'disk.qcow2')
export const RUN_CONTAINERS = join(RUN_DIR, 'containers')

/** A path for messages: relative to the repository, if it is below it. */
export const shown = (path: string): string => (path.startsWith(ROOT) ? relative(ROOT, path) : path)
