export const spanish: Readonly<Record<string, string>> = {
  'This is a preview of a draft. Only staff can see it, and nobody can bid until the sale is published.':
    'Esta es la vista previa de un borrador. Solo la ve el personal, y nadie puede pujar hasta que se publique la venta.',
}
