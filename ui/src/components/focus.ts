/** Focuses the first field with an error. */
export function focusFirstError(): void {
  requestAnimationFrame(() => document.querySelector<HTMLElement>('main [aria-invalid="true"]')?.focus())
}

/** Scrolls to the first error of a form that is longer than its panel. */
export function revealFirstError(formId: string): void {
  requestAnimationFrame(() => {
    const error = document.getElementById(formId)?.querySelector<HTMLElement>('[aria-invalid="true"], [role="alert"]')
    error?.focus({ preventScroll: true })
    error?.scrollIntoView({ block: 'center' })
  })
}
