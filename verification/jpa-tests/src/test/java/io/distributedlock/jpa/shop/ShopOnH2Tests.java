package io.distributedlock.jpa.shop;

import java.util.List;

class ShopOnH2Tests extends AllCases {

    @Override
    Shop start() {
        return Shop.onH2(List.of());
    }
}
