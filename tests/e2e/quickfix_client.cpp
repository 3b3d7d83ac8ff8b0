// A trader that is not ours: QuickFIX (Debian's libquickfix-dev) as the initiator of a FIX 4.4 session.
//
//   quickfix_client CONFIG PASSWORD
//
// Reads orders from standard input, a line each (`buy|sell ID LOTS PRICE`, `cancel ID ORDER SIDE`, `expected`, `quit`), and prints
// what it is told: `logon`, `logout`, and each message of the application with | between its fields. QuickFIX keeps the numbers in files.
#include <fstream>
#include <iostream>
#include <mutex>
#include <sstream>
#include <string>

#include <quickfix/Application.h>
#include <quickfix/FileStore.h>
#include <quickfix/Session.h>
#include <quickfix/SessionSettings.h>
#include <quickfix/SocketInitiator.h>
#include <quickfix/Values.h>
#include <quickfix/fix44/NewOrderSingle.h>
#include <quickfix/fix44/OrderCancelRequest.h>

class Trader : public FIX::Application {
 public:
  explicit Trader(const std::string& password) : password_(password) {}

  void onCreate(const FIX::SessionID& id) override { id_ = id; }
  void onLogon(const FIX::SessionID&) override { print("logon"); }
  void onLogout(const FIX::SessionID&) override { print("logout"); }
  void toAdmin(FIX::Message& message, const FIX::SessionID&) override {
    FIX::MsgType type;
    message.getHeader().getField(type);
    if (type == FIX::MsgType_Logon) message.setField(FIX::Password(password_));
  }
  void toApp(FIX::Message&, const FIX::SessionID&) throw(FIX::DoNotSend) override {}
  void fromAdmin(const FIX::Message& message, const FIX::SessionID&) throw(
      FIX::FieldNotFound, FIX::IncorrectDataFormat, FIX::IncorrectTagValue, FIX::RejectLogon) override {
    if (message.isSetField(FIX::FIELD::Text)) print("admin " + text(message));
  }
  void fromApp(const FIX::Message& message, const FIX::SessionID&) throw(
      FIX::FieldNotFound, FIX::IncorrectDataFormat, FIX::IncorrectTagValue, FIX::UnsupportedMessageType) override {
    print("app " + text(message));
  }

  void run() {
    std::string line;
    while (std::getline(std::cin, line)) {
      std::istringstream words(line);
      std::string verb, number;
      words >> verb >> number;
      if (verb == "quit") return;
      if (verb == "expected") {
        print("expected " + std::to_string(FIX::Session::lookupSession(id_)->getExpectedTargetNum()));
        continue;
      }
      if (verb == "cancel") {
        std::string order, side;
        words >> order >> side;
        FIX44::OrderCancelRequest request(FIX::OrigClOrdID(order), FIX::ClOrdID(number),
                                          FIX::Side(side == "buy" ? FIX::Side_BUY : FIX::Side_SELL),
                                          FIX::TransactTime());
        request.set(FIX::Symbol("gold"));
        FIX::Session::sendToTarget(request, id_);
        continue;
      }
      double lots = 0, price = 0;
      words >> lots >> price;
      FIX44::NewOrderSingle order(FIX::ClOrdID(number),
                                  FIX::Side(verb == "buy" ? FIX::Side_BUY : FIX::Side_SELL),
                                  FIX::TransactTime(), FIX::OrdType(FIX::OrdType_LIMIT));
      order.set(FIX::Symbol("gold"));
      order.set(FIX::OrderQty(lots));
      order.set(FIX::Price(price));
      order.set(FIX::TimeInForce(FIX::TimeInForce_GOOD_TILL_CANCEL));
      FIX::Session::sendToTarget(order, id_);
    }
  }

 private:
  static std::string text(const FIX::Message& message) {
    std::string all = message.toString();
    for (char& one : all)
      if (one == '\001') one = '|';
    return all;
  }

  void print(const std::string& line) {
    std::lock_guard<std::mutex> lock(mutex_);
    std::cout << line << std::endl;
  }

  std::string password_;
  FIX::SessionID id_;
  std::mutex mutex_;
};

int main(int count, char** arguments) {
  if (count != 3) return 2;
  try {
    FIX::SessionSettings settings(arguments[1]);
    Trader trader(arguments[2]);
    FIX::FileStoreFactory store(settings);
    FIX::SocketInitiator initiator(trader, store, settings);
    initiator.start();
    trader.run();
    initiator.stop();
    return 0;
  } catch (const std::exception& error) {
    std::cerr << error.what() << std::endl;
    return 1;
  }
}
